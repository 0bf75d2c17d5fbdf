// The small parts of which the views are made.

const kToastMs = 6000;
const kSigns = {good: '✓', warn: '!', bad: '✕', quiet: '–'};

/** @param {Child[]} text */
const note = (...text) => el('p', {class: 'note'}, text);

/** @param {Child[]} text */
const code = (...text) => el('code', {}, text);

/** @type {(title: Child, ...content: Child[]) => HTMLElement} */
const card = (title, ...content) => el('section', {class: 'card'}, el('h2', {}, title), content);

/** @type {(title: Child, text: Child) => HTMLElement} */
const heading = (title, text) => el('hgroup', {}, el('h1', {}, title), note(text));

/**
 * Each tone has a sign, so that colour is never the only signal.
 * @param {Tone} tone
 */
const sign = (tone) => el('span', {class: `sign ${tone}`, 'aria-hidden': 'true'}, kSigns[tone]);

/** @type {(tone: Tone, text: Child) => HTMLElement} */
const badge = (tone, text) => el('span', {class: 'badge'}, sign(tone), text);

/** @type {(verdict: Verdict, ...more: Child[]) => HTMLElement} */
const banner = ({tone, title, text}, ...more) =>
  el('div', {class: `banner ${tone}`}, sign(tone),
    el('div', {}, el('h2', {}, title), el('p', {}, text), more));

/**
 * Lists the entries that have a value.
 * @param {Record<string, Child>} entries
 */
const facts = (entries) =>
  el('dl', {}, Object.entries(entries).map(([name, value]) =>
    (value || value === 0) && [el('dt', {}, name), el('dd', {}, value)]));

/** @param {Api.Missing[]} missing */
const missing_notes = (missing) => missing.map(({node, reason}) =>
  el('p', {class: 'note'}, badge('warn', `The part of ${node} is missing. ${reason}`)));

/** @param {string} client_id */
const client_link = (client_id) =>
  el('a', {href: `#/clients/${encodeURIComponent(client_id)}`}, client_id);

// --- acts ----------------------------------------------------------------------------------------

let toast_timer = 0;

/** @type {(tone: Tone, text: string) => void} */
function toast(tone, text) {
  clearTimeout(toast_timer);
  patch(by_id('toast'), badge(tone, text));
  toast_timer = setTimeout(() => patch(by_id('toast')), kToastMs);
}

/** @type {(label: Child, onclick: () => void, attributes?: Attributes) => HTMLButtonElement} */
const button = (label, onclick, attributes) =>
  el('button', {type: 'button', onclick, ...attributes}, label);

const may_steer = () => account.me?.role !== 'look';

/**
 * Says why a control is disabled.
 * @param {string} act
 */
const role_note = (act) =>
  !may_steer() && note(`Your token has the role look. To ${act}, it needs the role steer.`);

/**
 * Shows a modal dialog. Escape closes it too.
 * @type {(title: string, content: Child, buttons: (close: () => void) => Child) => void}
 */
function show_dialog(title, content, buttons) {
  const dialog = el('dialog', {'aria-label': title});
  dialog.onclose = () => dialog.remove();
  patch(dialog, el('h2', {}, title), content,
    el('div', {class: 'bar end'}, buttons(() => dialog.close())));
  by_id('view').append(dialog);
  dialog.showModal();
}

/**
 * Makes a button for an act that cannot be undone. It asks first, and tells the outcome.
 * @param {string} label
 * @param {Child} consequence
 * @param {() => Promise<{message: string}>} act
 */
function guarded_button(label, consequence, act) {
  const run = async (/** @type {() => void} */ close) => {
    close();
    try {
      toast('good', (await act()).message);
    } catch (error) {
      toast('bad', text_of(error));
    }
  };
  const ask = () => show_dialog(`${label}?`, el('p', {}, consequence), (close) => [
    button('Cancel', close),
    button(label, () => run(close), {class: 'danger'}),
  ]);
  return button(label, ask, {disabled: !may_steer()});
}

// --- forms ---------------------------------------------------------------------------------------

/** @type {(label: string, name: string, value?: string, more?: Attributes) => HTMLElement} */
const field = (label, name, value, more) =>
  el('label', {class: 'field'}, el('span', {}, label), el('input',
    {name, value, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...more}));

/** @type {(label: string, name: string, checked?: boolean) => HTMLElement} */
const checkbox = (label, name, checked) =>
  el('label', {class: 'check'}, el('input', {type: 'checkbox', name, value: 'true', checked}),
    label);

/** `options` has a label for each value. */
const choice = (/** @type {string} */ title, /** @type {string} */ name,
                /** @type {Record<string, string>} */ options, /** @type {string} */ chosen) =>
  el('fieldset', {}, el('legend', {}, title), Object.entries(options).map(([value, label]) =>
    el('label', {}, el('input', {type: 'radio', name, value, checked: value === chosen}), label)));

const qos_choice = (chosen = '1') => choice('QoS', 'qos', {0: '0', 1: '1', 2: '2'}, chosen);

/** @type {(label: string, attributes?: Attributes) => HTMLButtonElement} */
const submit_button = (label, attributes) => el('button', {class: 'primary', ...attributes}, label);

/**
 * Returns the values that are not empty.
 * @param {HTMLFormElement} form
 */
function values_of(form) {
  /** @type {Record<string, string>} */
  const values = {};
  for (const {name, type, checked, value, defaultValue} of form.querySelectorAll('input')) {
    if (!value || (!checked && (type === 'radio' || type === 'checkbox'))) continue;
    // A field drops line ends, which a client id from a link may have.
    values[name] = value === defaultValue.replace(/[\r\n]/g, '') ? defaultValue : value;
  }
  return values;
}

/**
 * Makes a form that runs one `submit` at a time, and shows its error below the fields.
 * @param {(values: Record<string, string>) => unknown} submit
 * @param {Child[]} fields
 */
function form(submit, ...fields) {
  const fault = el('p', {class: 'fault', role: 'alert'});
  const element = el('form', {class: 'bar'}, fields, fault);
  let is_busy = false;
  element.onsubmit = async (event) => {
    event.preventDefault();
    if (is_busy) return;
    is_busy = true;
    patch(fault);
    try {
      await submit(values_of(element));
    } catch (error) {
      patch(fault, badge('bad', text_of(error)));
    }
    is_busy = false;
  };
  return element;
}

// --- messages ------------------------------------------------------------------------------------

/** @param {Api.Message} message */
const payload_line = ({payload, payload_bytes, encoding, truncated}) => [
  payload_bytes === 0 && el('span', {class: 'tag'}, 'empty'),
  encoding === 'base64' && el('span', {class: 'tag'}, 'base64'),
  truncated && el('span', {class: 'tag'}, `start of ${size(payload_bytes)}`),
  code(payload),
];

/** @type {(message: Api.Message, more?: Record<string, Child>) => Child} */
const message_details = (message, more) => [
  facts({
    'Topic': code(message.topic),
    ...more,
    'QoS': `${message.qos}${message.retain ? ', retained' : ''}`,
    'Size': size(message.payload_bytes),
    'Expires': message.expires_in_seconds !== null && `in ${duration(message.expires_in_seconds)}`,
  }),
  message.payload && el('pre', {tabindex: 0, role: 'group', 'aria-label': 'Payload'},
    message.payload.split('\n').map((line) => [line, el('br')])),
  message.encoding === 'base64' && note('The payload is no text, and is shown in base64.'),
  message.truncated && note('Only the start of the payload is shown.'),
];
