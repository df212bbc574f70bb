/** How this program handles an interrupt from the keyboard. */
export interface Interrupt {
  /** Aborts at the first interrupt. */
  readonly signal: AbortSignal;
  /** Ignores interrupts while another program uses the terminal. */
  ignoredDuring<Value>(work: () => Promise<Value>): Promise<Value>;
  /** During this work, the first interrupt only aborts the signal, so that the work can undo its changes. So does a hang-up. */
  deferredDuring<Value>(work: () => Promise<Value>): Promise<Value>;
  /** Stops handling interrupts, so that other code can do it. */
  release(): void;
}

const otherSignals = ['SIGHUP', 'SIGTERM'] as const;

/** Listens for SIGINT. `onInterrupt` is called after the signal was aborted. */
export function listenForInterrupt(onInterrupt: () => void): Interrupt {
  const controller = new AbortController();
  let [ignored, deferred] = [false, false];
  const listener = (): void => {
    if (ignored) return;
    const waits = deferred && !controller.signal.aborted;
    controller.abort();
    if (!waits) onInterrupt();
  };
  process.on('SIGINT', listener);
  return {
    signal: controller.signal,
    release: () => void process.off('SIGINT', listener),
    deferredDuring: async (work) => {
      deferred = true;
      for (const name of otherSignals) process.on(name, listener);
      try {
        return await work();
      } finally {
        deferred = false;
        for (const name of otherSignals) process.off(name, listener);
        if (controller.signal.aborted) onInterrupt();
      }
    },
    ignoredDuring: async (work) => {
      ignored = true;
      try {
        return await work();
      } finally {
        ignored = false;
      }
    },
  };
}
