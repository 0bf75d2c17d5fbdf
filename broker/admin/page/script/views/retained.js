// Shows the retained topics as a tree, or those that match a filter as a list.

const kRetainedPayloadBytes = 16_384;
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
 * @param {string} filter
 */
async function delete_retained(filter) {
  let [deleted, cursor] = [0, null];
  do {
    /** @type {{deleted: number, next: any}} */
    const part = await api('DELETE', 'retained', {filter, cursor});
    deleted += part.deleted;
    cursor = part.next;
  } while (cursor);
  await until_unlisted(filter);
  return {message: `Deleted ${counted(deleted, 'retained message')}.`};
}

/** @type {(topic: string, on_deleted: () => void) => Promise<Child>} */
async function retained_details(topic, on_deleted) {
  /** @type {(label: string, filter: string) => HTMLElement} */
  const deletion = (label, filter) => guarded_button(label,
    ['Every retained message that matches ', code(filter), ' is deleted. Subscribers get an ',
      'empty message for each.'],
    () => delete_retained(filter).finally(on_deleted));
  try {
    const query = {topic, payload_bytes: kRetainedPayloadBytes};
    return [
      message_details(await api('GET', 'retained/message', query)),
      is_of_broker(topic) ? note('This topic belongs to the broker.') : [
        el('div', {class: 'bar'}, deletion('Delete', topic),
          deletion('Delete with all below', `${topic}/#`)),
        role_note('delete'),
      ],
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
  let {filter = ''} = query;
  const listing = el('div');
  /** @type {RetainedPanel} */
  const panel = new RetainedPanel(() => {
    if (!signal.aborted) remember({filter: filter || null, topic: panel.topic || null});
    if (filter) matches.draw();
    else tree.draw();
  }, () => reload(''));
  /** @type {TopicTree} */
  const tree = new TopicTree(query.topic ?? '', panel, signal);
  /** @type {PagedTable<Api.Message>} */
  const matches = new PagedTable('Matches', [
    {title: 'Topic', cell: (one) => panel.chooser(one.topic, one.topic)},
    {title: 'Payload', cell: payload_line},
  ], signal);
  const reload = (/** @type {string} */ topic) => {
    tree.forget();
    listing.replaceChildren((filter ? matches : tree).element);
    if (filter) {
      matches.load((page) => api('GET', 'retained', {filter, ...page}), 'Nothing matches.');
    }
    panel.choose(topic);
  };
  const search = form((values) => {
    filter = values.filter ?? '';
    reload(panel.topic);
  }, field('Topic filter', 'filter', filter, {type: 'search', placeholder: 'sensors/+/state'}),
  el('button', {}, 'Show'));
  reload(query.topic ?? '');
  return [
    heading('Retained', 'The last message of each topic, which every new subscriber gets.'),
    el('div', {class: 'split'}, el('section', {class: 'card'}, search, listing), panel.element),
  ];
}
