// Shows the messages of one filter, and sends messages, with the rights of one MQTT user.

/**
 * @typedef {{topic: string, text: string, tags: string[], time_ms: number}} Shown
 * @typedef {{from_ms: number, until_ms: number}} Gap
 */

const kTopicsMax = 300;
const kLiveMax = 100;
const kCharactersMax = 300;
const kDrawMs = 200;
const kRetryMs = 2_000;
// Another attempt would meet the same refusal.
const kLasting = ['bad_request', 'forbidden', 'foreign_origin', 'head_too_large', 'not_offered'];
const kSigns = {good: '✓', warn: '!', bad: '×', quiet: '·'};
/** @type {Record<string, string>} */
const kDone = {POST: 'Published to', PUT: 'Set', DELETE: 'Forgot'};
const kClock = new Intl.DateTimeFormat('en-GB', {timeStyle: 'medium'});

const nothing_seen = () => ({
  topics: /** @type {Map<string, Shown>} */ (new Map()),
  omits_topics: false,
  live: /** @type {(Shown | Gap)[]} */ ([]),
  count: 0,
});
let seen = nothing_seen();
let listening = new AbortController();
let draw_timer = 0;

/** @param {string} id */
const input = (id) => /** @type {HTMLInputElement} */ (by_id(id));

// --- drawing ---

/** @type {(tone: Tone, text: string) => Element} */
const badge = (tone, text) => el('span', {class: `badge ${tone}`},
  el('span', {class: 'sign', 'aria-hidden': true}, kSigns[tone]), el('span', {}, text));

/** @type {(id: string, tone: Tone, text: string) => void} */
const say = (id, tone, text) => patch(by_id(id), badge(tone, text));

/**
 * The result is a copy, because a slice would keep all of a large payload in memory.
 * @param {string} text
 */
const shortened = (text) =>
  text.length > kCharactersMax ? [...text.slice(0, kCharactersMax), '…'].join('') : text;

/** @param {Shown | Gap} item */
function row(item) {
  if ('from_ms' in item) {
    const span = `${kClock.format(item.from_ms)} to ${kClock.format(item.until_ms)}`;
    return el('li', {}, badge('warn', `Messages from ${span} may be missing.`));
  }
  const choose = () => {
    input('topic').value = item.topic;
    input('payload').focus();
  };
  return el('li', {},
    el('div', {},
      el('button', {class: 'link', onclick: choose}, shortened(item.topic)),
      item.tags.map((tag) => el('span', {class: 'tag'}, tag)),
      el('time', {}, kClock.format(item.time_ms))),
    el('code', {}, item.text));
}

function draw() {
  draw_timer = 0;
  if (input('freeze').checked) return;
  const topics = [...seen.topics.values()].sort((a, b) => a.topic < b.topic ? -1 : 1);
  patch(by_id('topics'), topics.map(row));
  patch(by_id('topics-note'), seen.omits_topics ?
    `Only the first ${kTopicsMax} topics are shown. Narrow the filter.` :
    'The last message of each topic');
  patch(by_id('live'), seen.live.map(row).reverse());
  patch(by_id('live-note'), `${seen.count.toLocaleString('en')} received`,
    seen.count > kLiveMax && `, of which the newest ${kLiveMax} are shown`);
}

// --- listening ---

/** @param {Shown | Gap} item */
function add_live(item) {
  if (seen.live.push(item) > kLiveMax) seen.live.shift();
  draw_timer ||= setTimeout(draw, kDrawMs);
}

/** @param {Incoming} message */
function take({topic, retain, payload, payload_base64}) {
  const text = shortened(payload ?? payload_base64 ?? '');
  const tags = retain ? [text ? 'retained' : 'forgotten'] : [];
  if (payload_base64) tags.push('base64');
  const shown = {topic, text, tags, time_ms: Date.now()};
  if (retain && !text) seen.topics.delete(topic);
  else if (seen.topics.size < kTopicsMax || seen.topics.has(topic)) seen.topics.set(topic, shown);
  else seen.omits_topics = true;
  seen.count += 1;
  add_live(shown);
}

function stop_listening() {
  listening.abort();
  listening = new AbortController();
  seen = nothing_seen();
  input('freeze').checked = false;
  draw();
}

async function listen() {
  stop_listening();
  const [{signal}, filter] = [listening, input('filter').value];
  let heard_ms = 0;
  const on_open = () => {
    if (heard_ms) {
      // The retained messages come again, except those that were forgotten in the gap.
      seen.topics.clear();
      seen.omits_topics = false;
      add_live({from_ms: heard_ms, until_ms: Date.now()});
      say('state', 'warn', `Listening to ${filter} after a gap, since ${kClock.format()}`);
    } else {
      say('state', 'good', `Listening to ${filter}`);
    }
    heard_ms = Date.now();
  };
  say('state', 'quiet', 'Connecting');
  while (!signal.aborted) {
    const error = await read_stream(filter, signal, on_open, (message) => {
      heard_ms = Date.now();
      take(message);
    }).catch((thrown) => thrown instanceof Refusal ? thrown : undefined);
    if (signal.aborted) return;
    if (error?.name === 'unauthenticated') return ask_for_login(authorization && error.message);
    if (error && kLasting.includes(error.name)) {
      return say('state', 'bad', `Cannot listen to ${filter}. ${error.message}`);
    }
    say('state', 'warn', `Reconnecting. ${error?.message ?? 'The connection is lost.'}`);
    await new Promise((resolve) => setTimeout(resolve, kRetryMs * (0.5 + Math.random())));
  }
}

// --- sending ---

/** @param {string} method */
async function send(method) {
  const topic = input('topic').value;
  say('outcome', 'quiet', 'Sending');
  try {
    // In a path, the browser would resolve a level `..`, and a proxy would drop an empty one.
    await request(`v1/topics/-?topic=${encodeURIComponent(topic)}`,
      {method, body: method === 'DELETE' ? null : input('payload').value});
    say('outcome', 'good', `${kDone[method]} ${topic}`);
  } catch (error) {
    say('outcome', 'bad', error instanceof Refusal ? error.message :
      'The broker does not answer. It may have taken the message.');
  }
}

// --- logins ---

/** @param {boolean} asks */
function show_login(asks) {
  by_id('login').hidden = !asks;
  by_id('work').hidden = by_id('sign').hidden = by_id('user').hidden = asks;
}

/** @param {string} reason */
function ask_for_login(reason) {
  stop_listening();
  authorization = '';
  patch(by_id('refusal'), reason);
  show_login(true);
  input('name').focus();
}

/** Without arguments the visitor is anonymous, or known by a certificate. */
function sign_in(header = '', user = '') {
  authorization = header;
  input('password').value = input('token').value = '';
  patch(by_id('user'), user);
  patch(by_id('sign'), header ? 'Sign out' : 'Sign in');
  patch(by_id('outcome'));
  show_login(false);
  listen();
}

/** @type {(id: string, act: (button_value: string) => void) => void} */
const on_submit = (id, act) => by_id(id).addEventListener('submit', (event) => {
  event.preventDefault();
  act(event.submitter?.getAttribute('value') ?? '');
});

on_submit('send', send);
on_submit('listen', listen);
on_submit('by-token', () => sign_in(`Bearer ${input('token').value.trim()}`));
on_submit('by-password', () => {
  const bytes = new TextEncoder().encode(`${input('name').value}:${input('password').value}`);
  sign_in(`Basic ${btoa(String.fromCharCode(...bytes))}`, input('name').value);
});
by_id('sign').onclick = () => authorization ? sign_in() : ask_for_login('');
by_id('freeze').onchange = draw;
by_id('in-clear').hidden = isSecureContext;
sign_in();
