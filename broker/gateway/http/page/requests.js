// Sends requests to the door, and reads its streams.

/** @typedef {{topic: string, retain: boolean, payload?: string, payload_base64?: string}} Incoming */

// The door sends a comment every 15 s, so a stream that is silent for this long is dead.
const kSilenceMs = 40_000;

let authorization = '';

class Refusal extends Error {
  /** @param {{error: string, message: string}} problem */
  constructor(problem) {
    super(problem.message);
    this.name = problem.error;
  }
}

/**
 * Throws a Refusal if the door refuses, and another error if it does not answer.
 * @param {string} path It is relative, so that a proxy may serve the door below a prefix.
 * @param {RequestInit} options
 */
async function request(path, options) {
  const answer = await fetch(path, {
    ...options,
    // The first field shows that this page is the door's own, if a proxy has changed Host.
    headers: {'x-requested-with': 'godwit', ...(authorization && {authorization})},
    // Client certificates need credentials. In an insecure context the door cannot recognise a
    // script, and its 401 would open the browser's own dialog.
    credentials: isSecureContext ? 'same-origin' : 'omit',
  });
  if (!answer.ok) throw new Refusal(await answer.json());
  return answer;
}

/**
 * Reads one stream to its end. It uses `fetch`, because EventSource cannot send a login.
 * @param {string} filter
 * @param {AbortSignal} signal
 * @param {() => void} on_open
 * @param {(message: Incoming) => void} on_message
 */
async function read_stream(filter, signal, on_open, on_message) {
  const own = new AbortController();
  const abort = () => own.abort();
  signal.addEventListener('abort', abort, {signal: own.signal});
  let watchdog = setTimeout(abort, kSilenceMs);
  try {
    const path = `v1/events?filter=${encodeURIComponent(filter)}`;
    const {body} = await request(path, {signal: own.signal});
    if (!body) return;
    on_open();
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    for (let unfinished = ''; ;) {
      const {value} = await reader.read();
      if (value === undefined || signal.aborted) return;
      clearTimeout(watchdog);
      watchdog = setTimeout(abort, kSilenceMs);
      const lines = value.split('\n');
      lines[0] = unfinished + lines[0];
      unfinished = lines.pop() ?? '';
      for (const line of lines.filter((one) => one.startsWith('data:'))) {
        const data = JSON.parse(line.slice('data:'.length));
        // A stream that has ended may be opened again, whatever the reason was.
        if (data.error) return;
        on_message(data);
      }
    }
  } finally {
    clearTimeout(watchdog);
    abort();
  }
}
