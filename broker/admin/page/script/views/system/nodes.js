// Shows the members of the cluster, changes it, and follows each change to its end.

const kSystemPauseMs = 2000;
// The cluster drops a request for a removal after 10 s, and a node shows the result a little later.
const kRemovalPatienceMs = 13_000;

/** @typedef {{member: Api.Seat, asked_ms: number}} Removal */

/**
 * An empty node may take the address of another at once, so the id decides.
 * @type {(member: Api.Seat, cluster: Api.Cluster) => Api.Seat | undefined}
 */
const seat_in = ({address, id}, {nodes}) =>
  nodes.find((one) => one.address === address && one.id === id);

/** @type {(member: Api.Seat, cluster: Api.Cluster, removals: Map<string, Removal>) => HTMLElement} */
const removal_button = (member, {nodes, is_spread}, removals) => dialog_button('Remove', 'all', {
  text: [code(member.address), ' leaves the cluster for good. Other nodes become voters in its ',
    'place, it sends its clients away and ends, and its directory is refused from then on.',
    member.address === account.me?.node && ' It serves this page: follow the rest at another node.'],
  is_destructive: true,
  word: member.address,
  fields: () => !is_spread &&
    nodes.filter((one) => one.id !== null && one.state !== 'being removed').length <= 3 &&
    checkbox('Agree to fewer than three nodes, of which only one is a voter', 'to_one'),
  submit: async ({to_one}, proceed) => {
    if (!seat_in(member, await api('GET', 'cluster'))) {
      throw new Problem('Nothing is changed. This node has left or was replaced meanwhile.');
    }
    proceed();
    await api('POST', 'cluster/remove', {name: member.address, to_one: !!to_one});
    removals.set(member.address, {member, asked_ms: performance.now()});
  },
});

/** @type {(removal: Removal, cluster: Api.Cluster) => Verdict} */
function removal_verdict({member, asked_ms}, cluster) {
  const [{address}, now] = [member, seat_in(member, cluster)];
  if (!now) return {tone: 'good', title: `${address} is removed`, text: ''};
  if (now.state === 'being removed') {
    const left = cluster.is_spread ? Math.max(now.replicas_held ?? 0, now.replicas_to_move) : 0;
    return {tone: 'warn', title: `${address} is being removed`, text: left ?
      `${counted(left, 'replica')} still to move.` : 'It gives up its votes and its clients.'};
  }
  return performance.now() - asked_ms < kRemovalPatienceMs ?
    {tone: 'quiet', title: `The removal of ${address} is requested`, text: ''} :
    {tone: 'warn', title: `The removal of ${address} is not confirmed`,
      text: 'It may still be under way. Look at the page of another node before you try again.'};
}

/** @param {Api.Cluster} cluster */
function rebalance_card({nodes, edge_nodes, rebalancing}) {
  const [edges, storage] = [edge_nodes, nodes].map((some) =>
    some.filter((one) => one.state === 'up' && !one.replicas?.copying).map((one) => one.clients));
  const clients = edges.length ? edges : storage;
  const [least, most] = [Math.min(...clients), Math.max(...clients)];
  const is_even = most - least <= Math.max(1, least / 10);
  const order = async (/** @type {number | undefined} */ rate) =>
    toast('quiet', (await api('POST', 'cluster/rebalance', {rate})).message);
  return card('Balance', clients.length > 0 && [
    el('p', {}, rebalancing ? badge('warn', 'A rebalance moves clients.') :
      badge(is_even ? 'good' : 'quiet', `The connections are ${is_even ? 'even' : 'uneven'}.`)),
    note(`Each ${edges.length ? 'edge ' : ''}node has `, least < most && `${count(least)} to `,
      counted(most, 'client'), '.')],
  el('div', {class: 'bar'}, dialog_button('Rebalance', 'steer', {
    text: ['Nodes with more than their share disconnect clients, each at most once. Their wills ',
      'are published, unless they have a delay. A client reaches another node only through a load ',
      'balancer or by ', code('cluster.client_address'), '.'],
    is_destructive: true,
    fields: () => number_field('Clients that each node moves in a second', 'rate', '',
      {placeholder: 'as configured'}),
    submit: ({rate}) => order(number_of(rate)),
  }), button('Stop', () => perform(order(0)), {disabled: !rebalancing || !may('steer')})));
}

/** @param {Api.Cluster} cluster */
const level_card = ({level, available_level}) => card('Feature level',
  el('p', {}, available_level ? badge('warn', `Level ${available_level} is available.`) :
    badge('quiet', 'No higher level is available now.')),
  note(level > 0 && `The cluster is at level ${level}. `, available_level ?
    'Raising it completes an upgrade.' : 'A new level needs every member up and upgraded.'),
  !!available_level && dialog_button('Raise level', 'all', {
    text: 'Earlier versions refuse the data from then on, so you cannot roll back. Every member ' +
      'must be up and run this version.',
    is_destructive: true,
    word: 'raise',
    submit: () => api('POST', 'cluster/raise-level'),
  }));

const kSpreadText = 'The feature level is raised, and the shards are spread over the storage ' +
  'nodes while the cluster serves. There is no way back from either step.';

/** @param {number} copies */
const copies_word = (copies) => (copies === 5 ? 'five' : 'three');

/** @type {(copies: number, text: string, is_final?: boolean) => Child} */
const copies_button = (copies, text, is_final = true) =>
  dialog_button(`Keep ${copies_word(copies)} copies`, 'all', {
    text,
    is_destructive: true,
    ...(is_final ? {word: copies_word(copies)} : {}),
    submit: async () => toast('quiet', (await api('POST', 'cluster/copies', {copies})).message),
  });

/** @param {Api.Cluster} cluster */
function copies_card({nodes, is_spread, copies, replicas_to_move}) {
  const five = nodes.length >= 5 && copies_button(5,
    `Any two nodes may then fail. That takes 5/3 of the disk space of three copies. ${kSpreadText}`);
  if (is_spread) {
    // The placement reaches its goal before the nodes have acted on it, so their reports count too.
    const late = nodes.find(({shards = '', replicas}) =>
      /[^Lv.]/.test(shards) || replicas?.following || replicas?.copying);
    const rest = replicas_to_move > 0 ? `${counted(replicas_to_move, 'replica')} still to move.` :
      late && `${late.address} has yet to confirm its replicas.`;
    return card('Copies', el('p', {}, badge(rest ? 'warn' : 'good',
      rest ?? 'All replicas are in their places.')),
    note(`Each shard keeps ${copies_word(copies)} copies.`),
    copies === 5 ? copies_button(3, 'Only one node may then fail at a time.', false) : five);
  }
  return card('Copies', el('p', {}, badge('quiet', 'Every storage node has every shard.')),
    note('Three copies allow up to 32 storage nodes.'),
    copies_button(3, kSpreadText), five);
}

/** @type {(cluster: Api.Cluster, nodes: Api.Node[], removals: Map<string, Removal>) => Child} */
function seat_table(cluster, nodes, removals) {
  /** @type {{member?: Api.Seat, node?: Api.Node}[]} */
  const rows = cluster.nodes.length === 0 ? nodes.map((node) => ({node})) :
    [...cluster.nodes, ...cluster.edge_nodes].map((member) =>
      ({member, node: nodes.find((one) => one.node === member.address)}));
  const is_edge = (/** @type {Api.Seat} */ member) => cluster.edge_nodes.includes(member);
  return short_table('Nodes', [
    {title: 'Node', cell: ({member, node}) => node_name(member?.address ?? node?.node ?? '')},
    {title: 'State', cell: ({member, node}) => (member ? badge(...state_of(member, node)) :
      badge(node?.ready ? 'good' : 'warn', node?.ready ? 'up' : 'not ready'))},
    {title: 'Role', class: 'wide', cell: ({member}) => (!member ? 'alone' :
      [is_edge(member) ? 'edge' : 'storage', member.zone && ` in ${member.zone}`])},
    {title: 'Disk id', class: 'text wide', cell: ({member}) => code(member?.disk ?? '–')},
    {title: 'Version', class: 'wide', cell: ({node}) => node?.version ?? '–'},
    {title: 'Replicas', class: 'number wide', cell: ({member}) => count(member?.replicas_held)},
    {title: 'Clients', class: 'number wide', cell: ({node}) => count(node?.connections)},
    {title: 'Memory', class: 'number wide', cell: ({node}) => (node ? size(node.memory_bytes) : '–')},
    {title: 'Disk free', class: 'number wide', cell: ({node}) =>
      (node?.disk ? size(node.disk.free_bytes) : '–')},
    {title: 'Action', class: 'number', cell: ({member}) => (!member || is_edge(member) ? '–' :
      keyed(`${member.address} ${member.id}`, removal_button(member, cluster, removals)))},
  ], rows);
}

/** @type {(outage: Api.Outage, blocking: Api.Blocking) => Child} */
const outage_card = ({lost = [], excluded = []}, {shards, subscriptions, filters, missing}) =>
  card('Lost shards',
    note(`Clients and publishes that need these shards are refused: ${lost.join(', ')}.`),
    excluded.length > 0 && el('p', {}, badge('bad',
      `Excluded: ${excluded.join(', ')}. Their sessions and groups miss what is published now.`)),
    shards.length > 0 && [
      note(`Publishes are blocked by ${counted(subscriptions, 'subscription')}.`),
      filters.length > 0 && short_table('Filters that block', [
        {title: 'Filter', class: 'text', cell: (one) => code(one.filter)},
        {title: 'Subscriptions', class: 'number', cell: (one) => count(one.subscriptions)},
      ], filters),
      missing_notes(missing),
      keyed(shards.join(), dialog_button('Exclude', 'all', {
        text: 'Publishes are then acknowledged without the sessions and groups of these shards, ' +
          'which never get them. That ends when a shard serves again.',
        is_destructive: true,
        word: 'exclude',
        fields: () => field('Shards', 'chosen', shards.join(), {required: true}),
        submit: ({chosen}) => api('POST', 'cluster/exclude', {shards: chosen, accept_loss: true}),
      }))]);

/** @type {Tab} */
const kNodesTab = {
  tab: 'Nodes',
  text: 'The members of the cluster. A change goes on when you leave this page.',
  make: ({signal}) => {
    /** @type {Map<string, Removal>} */
    const removals = new Map();
    const [news, body] = [el('div', {class: 'stack', role: 'status'}), el('div', {class: 'stack'})];
    /** @type {Api.Blocking | null} */
    let blocking = null;
    poll(signal, kSystemPauseMs, async () => {
      const {items, missing} = await api('GET', 'nodes');
      /** @type {Api.Cluster} */
      const cluster = await api('GET', 'cluster');
      const {nodes, waits_for, outage} = cluster;
      for (const member of nodes.filter((one) => one.state === 'being removed')) {
        removals.set(member.address, {member, asked_ms: performance.now()});
      }
      patch(news, [...removals.values()].map((one) => banner(removal_verdict(one, cluster))),
        waits_for && banner({tone: 'warn', title: 'The cluster waits', text: waits_for.detail}),
        outage && banner({tone: 'bad', title: `No leader in ${counted(outage.shards, 'shard')}`,
          text: outage.needed ? `Start ${outage.needed} of ${outage.absent.join(', ')}.` : ''}));
      // The search reads many sessions, so it is repeated only when the shards change.
      const open = outage?.lost?.filter((one) => !outage.excluded?.includes(one));
      if (!outage?.lost?.length) blocking = null;
      else if (blocking?.shards.join() !== open?.join()) blocking = await api('GET', 'cluster/blocking');
      patch(body, outage && blocking && outage_card(outage, blocking),
        el('section', {class: 'card'}, seat_table(cluster, items, removals), missing_notes(missing)),
        el('div', {class: 'cards'},
          nodes.length > 0 && [rebalance_card(cluster), copies_card(cluster)], level_card(cluster)));
    });
    return [role_note('change members, copies or level', 'all'), news, body];
  },
};
