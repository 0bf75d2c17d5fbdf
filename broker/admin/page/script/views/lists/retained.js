// Shows the retained topics as a tree, or those of a filter or a tenant as a list.

const kRetainedPayloadBytes = 16_384;
const kSavedPayloadBytesMax = 4 << 20; // The API gives no more.
const kPropertyLettersMax = 512;
const kUserPropertiesMax = 100;
const kDeletionLooksMax = 40;
const kDeletionPauseMs = 100;

/**
 * A deletion is acknowledged a little before it is in the lists of this node. The wait has an end,
 * because a client may have retained a new message.
 * @param {string} filter
 */
async function until_unlisted(filter) {
  for (let look = 0; look < kDeletionLooksMax; ++look) {
    if ((await api('GET', 'retained', {filter, limit: 1})).items.length === 0) return;
    await delay(kDeletionPauseMs);
  }
}

/**
 * Deletes in as many requests as it takes.
 * @type {(filter: string, everything: boolean, proceed: Proceed) => Promise<Api.Done>}
 */
async function delete_retained(filter, everything, proceed) {
  let [deleted, cursor, message] = [0, null, ''];
  do {
    proceed(message);
    /** @type {{deleted: number, next: any}} */
    const part = await api('DELETE', 'retained', {filter, everything, cursor});
    deleted += part.deleted;
    cursor = part.next;
    message = `Deleted ${counted(deleted, 'retained message')}.`;
  } while (cursor);
  await until_unlisted(filter).catch(() => {}); // The deletion holds, even if the list fails.
  return {message};
}

/**
 * A filter that names no level, such as #, needs a typed word.
 * @type {(label: string, filter: string, on_deleted: () => void) => Child}
 */
function deletion_button(label, filter, on_deleted) {
  const everything = /^[+/]*#$/.test(filter);
  return filter && !is_of_broker(filter) && dialog_button(label, 'steer', {
    text: ['Every retained message that matches ', code(filter),
      ' is deleted. Subscribers get an empty message for each.'],
    is_destructive: true,
    word: everything ? 'everything' : undefined,
    submit: (_, proceed) => delete_retained(filter, everything, proceed).finally(on_deleted),
  });
}

/** @param {string} topic */
async function save_payload(topic) {
  /** @type {Api.Message} */
  const {payload, encoding, truncated} =
    await api('GET', 'retained/message', {topic, payload_bytes: kSavedPayloadBytesMax});
  if (truncated) {
    throw new Problem(`The payload exceeds ${size(kSavedPayloadBytesMax)}. Subscribe to get it.`);
  }
  const bytes =
    encoding === 'base64' ? Uint8Array.from(atob(payload), (one) => one.charCodeAt(0)) : payload;
  save_file('payload.bin', bytes);
}

/** @param {string} text */
const property_text = (text) => [
  text.length > kPropertyLettersMax && el('span', {class: 'tag'}, 'start'),
  code(text.slice(0, kPropertyLettersMax)),
];

/** @param {Api.Properties} properties */
function property_facts({content_type, payload_format_indicator: format, response_topic,
  correlation_data_base64: correlation, user_properties}) {
  const pairs = user_properties.slice(0, kUserPropertiesMax).map(([name, value]) =>
    el('li', {}, el('strong', {}, property_text(name)), ': ', property_text(value)));
  const more = user_properties.length - pairs.length;
  return {
    'Content type':
      content_type === null ? el('span', {class: 'soft'}, 'none') : property_text(content_type),
    'Payload format': format !== null && (format ? 'UTF-8' : 'bytes'),
    'Response topic': response_topic !== null && property_text(response_topic),
    'Correlation data':
      correlation !== null && [el('span', {class: 'tag'}, 'base64'), property_text(correlation)],
    'User properties':
      pairs.length > 0 && [el('ul', {}, pairs), more > 0 && note(`and ${count(more)} more`)],
  };
}

/** @type {(topic: string, on_deleted: () => void) => Promise<Child>} */
async function retained_details(topic, on_deleted) {
  try {
    const query = {topic, payload_bytes: kRetainedPayloadBytes};
    const message = await api('GET', 'retained/message', query);
    return [
      message_details(message, property_facts(message.properties)),
      missing_notes(message.missing),
      el('div', {class: 'bar'}, button('Save payload', () => perform(save_payload(topic))),
        deletion_button('Delete', topic, on_deleted),
        deletion_button('Delete with all below', `${topic}/#`, on_deleted)),
      is_of_broker(topic) ? note('This topic belongs to the broker.') : role_note('delete'),
    ];
  } catch (error) {
    return note(code(topic), ': ', text_of(error));
  }
}

/** The message of the topic that is chosen. */
class RetainedPanel {
  topic = '';
  #details = el('div', {class: 'flow'});
  element = card('Message', this.#details);

  /** @param {() => void} on_chosen @param {() => void} on_deleted */
  constructor(on_chosen, on_deleted) {
    this.on_chosen = on_chosen;
    this.on_deleted = on_deleted;
  }

  /** @param {string} topic */
  async choose(topic) {
    this.topic = topic;
    this.on_chosen();
    const content = topic ? await retained_details(topic, this.on_deleted) :
      note('Choose a topic to see its message.');
    if (topic === this.topic) patch(this.#details, content);
  }

  /** @param {Child} label @param {string} topic */
  chooser(label, topic) {
    const reveal = () => this.element.scrollIntoView({block: 'nearest'});
    return button(label, () => this.choose(topic).then(reveal),
      {class: 'link', 'aria-current': topic === this.topic && 'true'});
  }
}

/** @param {Place} place */
function retained_view({query, signal}) {
  let {filter, tenant} = query;
  const [listing, acts] = [el('div'), el('div')];
  /** @type {RetainedPanel} */
  const panel = new RetainedPanel(() => {
    if (!signal.aborted) remember({filter, tenant, topic: panel.topic || null});
    if (filter || tenant) matches.draw();
    else tree.draw();
  }, () => reload(''));
  /** @type {TopicTree} */
  const tree = new TopicTree(query.topic ?? '', panel, signal);
  /** @type {PagedTable<Api.Message>} */
  const matches = new PagedTable('Matches', [
    {title: 'Topic', key: (one) => one.topic, cell: (one) => panel.chooser(one.topic, one.topic)},
    {title: 'Payload', cell: payload_line},
  ], signal);
  const reload = (/** @type {string} */ topic) => {
    tree.forget();
    // A deletion knows no tenant, so it would take more than the list shows.
    patch(acts, !tenant && deletion_button('Delete all matches', filter, () => reload('')));
    listing.replaceChildren((filter || tenant ? matches : tree).element);
    if (filter || tenant) {
      const choice = {filter: filter || null, tenant: tenant || null};
      matches.load((page) => api('GET', 'retained', {...choice, ...page}), 'Nothing matches.');
    }
    panel.choose(topic);
  };
  const search = form((values) => {
    ({filter, tenant} = values);
    reload(panel.topic);
  }, field('Topic filter', 'filter', filter, {type: 'search', placeholder: 'sensors/+/state'}),
  search_field('Tenant', 'tenant', query), el('button', {}, 'Show'));
  reload(query.topic ?? '');
  return [
    heading('Retained', 'The last message of each topic, which every new subscriber gets.'),
    el('div', {class: 'split'},
      el('section', {class: 'card'}, search, listing, acts), panel.element),
  ];
}
