// Says whether a message would reach a client, and why.

/** @type {Record<string, [Tone, string]>} */
const kOutcomes = {
  delivered: ['good', 'It would be delivered'],
  queued: ['good', 'It would be queued'],
  shared: ['good', 'It would go to a shared group'],
  unrouted: ['warn', 'It would not be routed to this client'],
  dropped: ['bad', 'It would be dropped'],
  refused: ['bad', 'It would be refused'],
};

/** @type {(client_id: string, explanation: Api.Explanation) => Child} */
function explanation_banner(client_id, {outcome, reason, detail, subscription, missing}) {
  const [tone, title] = kOutcomes[outcome] ?? ['quiet', 'It is unknown what would happen'];
  return banner({tone, title, text: detail},
    facts({
      'Client': client_link(client_id),
      'Reason': code(reason),
      'Subscription': subscription && [code(subscription.filter), ` at QoS ${subscription.qos}`],
    }),
    missing_notes(missing));
}

/** @param {Place} place */
function explain_view({query}) {
  const answer = el('div', {role: 'status'});
  /** @param {Record<string, string>} values */
  const explain = async (values) => {
    remember(values);
    patch(answer);
    patch(answer, explanation_banner(values.client_id, await api('GET', 'explain', values)));
  };
  const number = {type: 'number', min: 0};
  const more = el('div', {class: 'bar'},
    field('Payload bytes', 'bytes', query.bytes, number),
    field('Expiry in seconds', 'expiry_seconds', query.expiry_seconds, number),
    field('Client id of the publisher', 'publisher', query.publisher),
    field('User of the publisher', 'publisher_user', query.publisher_user),
    checkbox('Retain', 'retain', !!query.retain));
  const has_more = [...more.querySelectorAll('input')].some(({name}) => name in query);
  const question = form(explain,
    field('Client id', 'client_id', query.client_id, {required: true}),
    field('Topic', 'topic', query.topic, {required: true}),
    qos_choice(query.qos), submit_button('Explain'),
    el('details', {open: has_more}, el('summary', {}, 'More about the message'), more));
  if (query.client_id && query.topic) queueMicrotask(() => question.requestSubmit());
  return [
    heading('Explain', 'Would a message that is published now reach this client? Nothing is sent.'),
    el('section', {class: 'card'}, question),
    answer,
  ];
}
