// Speaks to the node that has served the page.

// A request may wait 8 s at the node before it runs.
const kRequestTimeoutMs = 15_000;
const kRetryMs = 2000;

/**
 * A browser that blocks cookies blocks these too. The page then keeps its values until a reload.
 * @param {'sessionStorage' | 'localStorage'} name
 * @returns {Record<string, string | undefined>}
 */
function storage(name) {
  try {
    return window[name];
  } catch {
    return {};
  }
}

const tab_storage = storage('sessionStorage');
const account = {
  token: tab_storage.token ?? '',
  /** @type {Api.Me | null} */
  me: null,
};

class Problem extends Error {
  /** @param {string} detail @param {number} status It is 0 if the node has not answered. */
  constructor(detail, status = 0) {
    super(detail);
    this.status = status;
    this.is_of_sign_on = false; // The proxy or the node has refused the person's sign-on.
  }
}

/** @type {(error: unknown, status: number) => boolean} */
const has_status = (error, status) => error instanceof Problem && error.status === status;

/** @param {unknown} error */
function text_of(error) {
  if (error instanceof Problem) return error.message;
  console.error(error);
  return `The page has a fault: ${error}`;
}

/**
 * Returns the answer, or throws a Problem. A token that has been revoked leads to the login.
 * @param {'GET' | 'POST' | 'PUT' | 'DELETE'} method
 * @param {string} path
 * @param {Arguments} [values] They are the body of a POST or PUT, and else the query.
 * @param {boolean} is_change A change may have taken effect although its answer is lost.
 * @returns {Promise<any>}
 */
async function api(method, path, values, is_change = method !== 'GET') {
  const doubt = is_change ? ' The change may be in force. Check before you repeat it.' : '';
  const has_body = method === 'POST' || method === 'PUT';
  const response = await fetch(`api/v1/${has_body ? path : with_query(path, values)}`, {
    method,
    headers: {
      'X-Requested-With': 'godwit', // This shows the origin, if a proxy has changed Host.
      ...(account.token && {Authorization: `Bearer ${account.token}`}),
      ...(has_body && {'Content-Type': 'application/json'}),
    },
    body: has_body ? JSON.stringify(values ?? {}) : null,
    cache: 'no-store',
    redirect: 'manual', // Only a proxy redirects, to a login that this page cannot follow.
    keepalive: method === 'DELETE', // A tab that closes still ends its watch.
    // @ts-ignore: TypeScript 4.8 does not know this function.
    signal: AbortSignal.timeout(kRequestTimeoutMs),
  }).catch(() => {
    throw new Problem(`The node that serves this page does not answer.${doubt}`);
  });
  const answer = await response.json().catch(() => null);
  if (response.ok && answer) return answer;
  const problem = problem_of(response, answer?.detail, doubt);
  if (problem.status === 401 && account.me) sign_out(problem);
  throw problem;
}

/** @type {(response: Response, detail: string | undefined, doubt: string) => Problem} */
function problem_of({type, status, headers}, detail, doubt) {
  if (type === 'opaqueredirect' || (status === 401 && !detail)) {
    return Object.assign(new Problem('The proxy asks you to sign on again.', 401),
      {is_of_sign_on: true});
  }
  return Object.assign(
    new Problem(detail ?? `The answer cannot be read (HTTP ${status}).${doubt}`, status),
    {is_of_sign_on: headers.get('WWW-Authenticate')?.includes('invalid_token') ?? false});
}

/**
 * Returns the path of a route about a client, or about what `parameter` names. A browser or a proxy
 * may change an id in a path, so that the request would be about another. Such an id goes into the
 * query.
 * @type {(before: string, id: string, after?: string, parameter?: string) => string}
 */
function about(before, id, after = '', parameter = 'client_id') {
  const escaped = encodeURIComponent(id);
  const survives = /^[\w.:@-]+$/.test(id) && id !== '.' && id !== '..';
  return survives ? `${before}/${escaped}${after}` : `${before}/-${after}?${parameter}=${escaped}`;
}

/** @param {number} time_ms */
const delay = (time_ms) => new Promise((go) => setTimeout(go, time_ms));

/** Resolves when the tab is visible. */
async function visible() {
  while (document.hidden) {
    await new Promise((go) => document.addEventListener('visibilitychange', go, {once: true}));
  }
}

/**
 * Repeats `step` until `signal` aborts, one at a time and only while the tab is visible. An error
 * stands at the top of the page until a step succeeds or the poll ends.
 * @type {(signal: AbortSignal, pause_ms: number, step: () => Promise<void>) => Promise<void>}
 */
async function poll(signal, pause_ms, step) {
  signal.addEventListener('abort', () => patch(by_id('trouble')));
  while (!signal.aborted) {
    const trouble = await step().then(() => '', text_of);
    if (signal.aborted) return;
    patch(by_id('trouble'), trouble && `${trouble} The page tries again.`);
    await delay(trouble ? kRetryMs : pause_ms);
    await visible();
  }
}
