// The live stream. This is a plain script, because that runs while the modules still load. Its two names are global.

/** Events wait until somebody listens. */
function openStream() {
  const source = new EventSource('live?tasks=columns');
  const waiting = [];
  let take = event => waiting.push(event);
  for (const name of ['state', 'changes', 'health', 'status', 'managers', 'trouble', 'error']) {
    source.addEventListener(name, event => take(event));
  }
  return {
    close: () => source.close(),
    isClosed: () => source.readyState === EventSource.CLOSED,
    listen(listener) {
      take = listener;
      for (const event of waiting.splice(0)) take(event);
    },
  };
}

const firstStream = openStream();
