import type { Action } from './action.ts';

/** The command of an action, and what the page says before it runs. */
interface Command {
  /** The arguments of `muster`. */
  readonly words: readonly string[];
  /** For the button that runs it. */
  readonly title: string;
  /** What will happen. Absent if the command says it itself, with `--dry-run`. */
  readonly effect?: string;
}

const rolloutChanges = {
  pause: {
    title: 'Pause',
    effect:
      'The nodes that already have the new release keep it, and no other node gets it. If it is worse than the former one, it is still reverted.',
  },
  resume: { title: 'Resume', effect: 'The other nodes will get the new release too.' },
  abort: {
    title: 'Abort',
    effect: 'The nodes that already have the new release will switch back to the former one.',
  },
} as const;

/** The page shows the command, and the server runs it. */
export function commandOf(action: Action): Command {
  switch (action.does) {
    case 'drain':
      return { words: ['node', 'drain', action.node], title: `Drain ${action.node}` };
    case 'undrain':
      return { words: ['node', 'undrain', action.node], title: `Undrain ${action.node}` };
    case 'switchover':
      return { words: ['db', 'switchover', action.node], title: `Make ${action.node} the primary` };
    case 'rollback': {
      const { application, release } = action;
      return {
        words: ['app', 'rollback', application, release],
        title: `Return to ${release}`,
        effect: `All web nodes will serve ${release} of ${application} again. Its database and its uploads stay as they are.`,
      };
    }
    case 'pause':
    case 'resume':
    case 'abort':
      return {
        words: ['rollout', action.does, action.application],
        title: `${rolloutChanges[action.does].title} the rollout of ${action.application}`,
        effect: rolloutChanges[action.does].effect,
      };
    case 'stop':
      return {
        words: ['app', 'stop', action.application],
        title: `Stop ${action.application}`,
        effect:
          'All visitors will get the maintenance page, and cron jobs and workers will end, until you start it again.',
      };
    case 'start':
      return {
        words: ['app', 'start', action.application],
        title: `Start ${action.application}`,
        effect: 'Visitors will get its pages again, and cron jobs and workers will continue.',
      };
    case 'purge':
      return {
        words: ['cache', 'purge', '--prefix', action.site],
        title: 'Purge the cache',
        effect: `The caches will ask the web servers again for each page of ${action.site}. Until they are filled, pages take longer.`,
      };
    case 'backup':
      return {
        words: ['backup', 'now'],
        title: 'Back up now',
        effect:
          'muster will copy all databases and files to the backups. Visitors still get pages meanwhile.',
      };
    case 'verify':
      return {
        words: ['backup', 'verify'],
        title: 'Check the last backup',
        effect:
          'muster will restore the last backup in a database server of its own, and check all tables. The databases in use stay as they are.',
      };
  }
}
