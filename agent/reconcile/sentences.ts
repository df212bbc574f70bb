import type { MusterError } from '../../roles/model/errors.ts';
import type { NewEvent } from '../../roles/model/event.ts';
import type { RoleName } from '../../roles/model/node.ts';
import type { Step } from '../../roles/model/step.ts';

/** What a step does, in words. "muster plan" shows it, and the step's event begins with it. */
export function whatOf(step: Step): string {
  switch (step.kind) {
    case 'packages':
      return `install ${step.names.join(', ')}`;
    case 'file':
      return `${step.tells === 'drift' ? 'restore' : 'write'} ${step.file.path}`;
    case 'service':
      return `${step.action} ${step.service.label}`;
    case 'runtime':
      return `send to HAProxy: ${step.commands.join('; ')}`;
    case 'await':
      return `wait for ${step.nodes.join(', ')}`;
    case 'remove':
      return `delete ${step.path}`;
    case 'vacant':
      return `check that no machine uses ${step.address}`;
    case 'end-connections':
      return `let the connections to ${step.addresses.join(', ')} end`;
    case 'command':
      return step.does;
    case 'copy':
      return `copy ${step.from} to ${step.to}`;
    case 'sql':
      return step.what;
    case 'clone':
      return `copy the data of ${step.donor}`;
    case 'relay-log':
      return 'apply the writes that were received before the restart';
  }
}

/** Programs print the cause in their last lines. */
const keptReasonLines = 3;

/** An error as one sentence on one line. */
export function sentenceOf(error: MusterError): string {
  const reasons = error.why.split('\n').map((line) => line.trim());
  const last = reasons.filter((line) => line !== '').slice(-keptReasonLines);
  return `${error.message}: ${last.join('; ')}`;
}

/** The event of an error in the work for a role. */
export function errorEvent(role: RoleName, error: MusterError): NewEvent {
  return { kind: 'error', role, id: `${role}.${error.code}`, sentence: sentenceOf(error), code: error.code };
}

/** The event of a step that was carried out. */
export function stepEvent(role: RoleName, step: Step): NewEvent {
  return {
    kind: step.tells ?? 'info',
    role,
    id: `${role}.${step.id}`,
    sentence: `${whatOf(step)}: ${step.why}`,
  };
}
