// Lists and cancels delayed messages.

/** @type {Tab} */
const kDelayedTab = {
  tab: 'Delayed',
  text: 'The messages of $delayed/SECONDS/TOPIC that wait for their time.',
  make: ({query, signal}) => {
    /** @type {Column<Api.Delayed>[]} */
    const columns = [
      {title: 'Due', class: 'dated', cell: ({id, due, client_id, user, message}) =>
        button(day_and_clock(Date.parse(due)), () => show_dialog('Delayed message',
          message_details(message, {'Id': id, 'Due': due, 'Client': client_id, 'User': user})),
        {class: 'link'})},
      {title: 'Topic', cell: (one) => code(one.message.topic)},
      {title: 'Payload', class: 'wide', cell: (one) => payload_line(one.message)},
      {title: 'Action', class: 'act', cell: ({id, message}) => guarded_button('Remove',
        ['The message to ', code(message.topic), ' is never published.'],
        () => api('DELETE', `delayed/${id}`).finally(() => load(values_of(chooser))))},
    ];
    const table = new PagedTable('Delayed messages', columns, signal);
    const load = (/** @type {Arguments} */ {filter, tenant}) => {
      if (signal.aborted) return;
      remember({filter, tenant});
      table.load((page) => api('GET', 'delayed',
        {filter, tenant, ...page, payload_bytes: kPastPayloadBytes}), 'No such message waits.');
    };
    const chooser = form(load, field('Topic or filter', 'filter', query.filter, {placeholder: '#'}),
      search_field('Tenant', 'tenant', query), el('button', {}, 'Show'));
    load(query);
    return [role_note('remove a delayed message'),
      el('section', {class: 'card'}, chooser, table.element)];
  },
};
