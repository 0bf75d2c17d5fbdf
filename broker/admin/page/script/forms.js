// Makes fields, forms, and dialogs with a form.

/** @type {(label: string, name: string, value?: string, more?: Attributes) => HTMLElement} */
const field = (label, name, value, more) =>
  el('label', {class: 'field'}, el('span', {}, label), el('input',
    {name, value, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...more}));

/** @type {typeof field} */
const number_field = (label, name, value, more) =>
  field(label, name, value, {type: 'number', min: 1, ...more});

/** @type {typeof field} */
const text_area = (label, name, value = '', more) =>
  el('label', {class: 'field whole'}, el('span', {}, label), Object.assign(el('textarea',
    {name, rows: 6, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...more}),
  {value}));

/**
 * Each option is a value, or a value with its label.
 * @type {(label: string, name: string, options: (string | string[])[], chosen?: string) => Element}
 */
const menu = (label, name, options, chosen) =>
  el('label', {class: 'field'}, el('span', {}, label), el('select', {name, 'aria-label': label},
    options.map((one) => [one].flat()).map(([value, text = value]) =>
      el('option', {value, selected: value === chosen}, text))));

/** @type {(nodes: string[], if_none: string, chosen?: string) => Element} */
const node_menu = (nodes, if_none, chosen) => menu('Node', 'node', [['', if_none], ...nodes], chosen);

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
const encoding_choice = () => choice('Encoding', 'encoding', {text: 'Text', base64: 'Base64'}, 'text');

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
  for (const tag of /** @type {const} */ (['select', 'textarea'])) {
    for (const {name, value} of form.querySelectorAll(tag)) if (value) values[name] = value;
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
  element.onsubmit = async (event) => {
    event.preventDefault();
    if (element.ariaBusy) return;
    element.ariaBusy = 'true';
    patch(fault);
    try {
      await submit(values_of(element));
    } catch (error) {
      if (element.isConnected) patch(fault, badge('bad', text_of(error)));
      else if (account.me) toast('bad', text_of(error));
    }
    element.ariaBusy = null;
  };
  return element;
}

/** @param {string | undefined} value */
const number_of = (value) => (value ? Number(value) : undefined);

/**
 * Shows a form in a dialog. After a refusal the dialog stays, with what was typed.
 * @param {string} title
 * @param {Question} question
 */
function form_dialog(title, {text, fields, verb = title, is_destructive, word, submit}) {
  const status = el('p', {class: 'note', role: 'status'});
  /** @type {Proceed} */
  const proceed = (so_far = '') => {
    if (!status.isConnected) throw new Problem(`Stopped. ${so_far}`);
    patch(status, so_far);
  };
  const content = form(async (values) => {
    if (word && values.word !== word) throw new Problem(`Type ${word} to confirm.`);
    patch(status);
    const done = await submit(values, proceed);
    close();
    report(done);
  }, fields?.(), word && field(`This cannot be undone. Type ${word} to confirm`, 'word'), status);
  content.append(el('div', {class: 'bar end'}, button('Cancel', () => close()),
    submit_button(verb, {class: is_destructive ? 'danger' : 'primary'})));
  const close = show_dialog(title, [text && el('p', {}, text), content], () => null);
}

/** @type {(label: string, role: Api.Role, question: Question) => HTMLElement} */
const dialog_button = (label, role, question) =>
  keyed(label, button(label, () => form_dialog(label + (question.is_destructive ? '?' : ''),
    {verb: label, ...question}),
  {class: question.is_destructive && 'destructive', disabled: !may(role)}));
