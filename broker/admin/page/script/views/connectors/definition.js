// Shows, makes and edits the definition of a connector.

/**
 * A new definition begins with these options of its kind.
 * @type {Record<string, object>}
 */
const kConnectorDrafts = {
  webhook: {url: 'https://app.example/hook'},
  mqtt: {url: 'mqtt://broker.example:1883'},
  kafka: {servers: 'kafka.example:9092', topic: 'telemetry'},
  postgresql: {url: 'postgresql://godwit@db.example/iot', password_file: 'db.secret',
    statement: 'insert into readings values ($1, $2, $3)', parameters: ['id', 'time', 'payload']},
  rabbitmq: {url: 'amqps://godwit@rabbitmq.example', password_file: 'rabbitmq.secret',
    exchange: 'amq.topic'},
  local: {select: "select 'alarms/' || level2 as topic from message where payload ->> 'temp' > 30"},
  history: {keep_seconds: 604800},
};

/** @type {(name: string, after?: string) => string} */
const connector_path = (name, after) => about('connectors', name, after, 'name');

/**
 * Shows the options as JSON, one in a line.
 * @param {object} options
 */
const options_area = (options) => text_area('Options', 'options',
  `{\n${Object.entries(options).map(([name, value]) =>
    `  "${name}": ${JSON.stringify(value)}`).join(',\n')}\n}`, {rows: 12, required: true});

/** @type {(text: string, what: string) => any} */
function typed_object(text, what) {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Problem(`The ${what} must be a JSON object. ${error}`);
  }
}

/** @type {(name: string, text: string) => Promise<Api.Done>} */
const store_definition = (name, text) =>
  api('PUT', connector_path(name), {options: typed_object(text, 'options')});

const define_button = (first_kind = 'webhook') => dialog_button(
  first_kind === 'history' ? 'Add history' : 'Add connector', 'all', {
  text: ['The options are those of ', code('[[connector]]'), '. They may name only hosts in ',
    code('connectors.hosts'), ' and files in ', code('connectors.files_folder'), '.'],
  verb: 'Save',
  fields: () => {
    const draft = (kind = first_kind) =>
      options_area({kind, ...kConnectorDrafts[kind], out: ['telemetry/#']});
    const area = el('div', {}, draft());
    return [field('Name', 'name', '', {required: true}),
      furnish(menu('Begin with an example of', 'kind', Object.keys(kConnectorDrafts), first_kind),
        {onchange: ({target}) => area.replaceChildren(draft(target.value))}, []), area];
  },
  submit: async ({name, options}, proceed) => {
    /** @type {Api.Page<Api.Connector>} */
    const {items} = await api('GET', 'connectors');
    if (items.some((one) => one.name === name && one.source)) {
      throw new Problem('A connector has this name. Edit it, or choose another name.');
    }
    proceed();
    return store_definition(name, options);
  },
});

/** @param {string} name */
async function show_definition(name) {
  const {definition, source} = await api('GET', connector_path(name));
  if (document.querySelector('dialog[open]')) return; // A double click has asked twice.
  const edit = () => form_dialog(`Edit ${name}`, {
    text: ['Backlog and pause stay.',
      source === 'file' && ' The stored definition overrides that of the configuration file.'],
    verb: 'Save',
    fields: () => options_area(definition),
    submit: ({options}) => store_definition(name, options),
  });
  show_dialog(`Definition of ${name}`, [
    facts(Object.fromEntries(Object.entries(definition).map(([option, value]) =>
      [option, code(JSON.stringify(value))]))),
    role_note('edit it', 'all'),
  ], (close) => [button('Close', close), button('Edit', () => {
    close();
    edit();
  }, {disabled: !may('all')})]);
}

/** @type {Record<string, Tone>} */
const kTrialTones = {sent: 'good', filtered: 'quiet', not_subscribed: 'warn'};

/** @param {Api.Tried} tried */
const trial_result = ({outcome, error, topic, payload, columns}) => facts({
  'Outcome': badge(kTrialTones[outcome] ?? 'bad', in_words(outcome)),
  'Reason': error,
  'New topic': topic && code(topic),
  'New payload': outcome === 'sent' && code(payload),
  ...Object.fromEntries(columns.map(({name, value}) => [`Column ${name}`, code(value ?? 'NULL')])),
});

/** @param {string} name */
async function show_trial(name) {
  const {definition} = await api('GET', connector_path(name));
  if (document.querySelector('dialog[open]')) return;
  const result = el('div', {role: 'status'});
  const content = form(async ({topic, payload = '', encoding, properties = '{}', select = ''}) => {
    patch(result);
    patch(result, trial_result(await api('POST', connector_path(name, '/try'),
      {topic, payload, encoding, properties: typed_object(properties, 'user properties'), select},
      false)));
  }, field('Topic', 'topic', '', {required: true}), text_area('Payload', 'payload', '', {rows: 3}),
  encoding_choice(), field('User properties', 'properties', '', {placeholder: '{"unit": "°C"}'}),
  text_area('Select', 'select', definition.select ?? ''), result);
  content.append(el('div', {class: 'bar end'}, button('Close', () => close()), submit_button('Try')));
  const close = show_dialog(`Try a message with ${name}`,
    [el('p', {}, 'Nothing is sent, and a changed statement is not saved.'), content], () => null);
}
