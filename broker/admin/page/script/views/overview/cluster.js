// Draws the cluster: each node is a dial with a segment for each shard, and lines join the nodes.
// A spread cluster is a map instead, with a row for each node and a column for each shard.

const kDialRadius = 36;
const kDialNameMax = 18;

/**
 * The style and the meaning of each letter in the field `shards` of a member.
 * @type {Record<string, string[]>}
 */
const kReplicaKinds = {L: ['leads', 'leads a shard'], v: ['votes', 'voter'],
  f: ['follows', 'learner'], c: ['copies', 'copies'], '!': ['lacks', 'missing or silent'],
  '?': ['lacks', 'missing or silent']};

/**
 * A node alone is no member of anything, and is drawn as the only one.
 * @type {(survey: Survey) => Api.Member[]}
 */
function members_of({members, nodes}) {
  return members.length ? members : nodes.items.map((one) => (
    {node: 1, address: one.node, state: 'up', reaches: [], zone: null, moves_clients: false,
      replicas: null}));
}

/** @type {(survey: Survey, member: Api.Member) => Api.Node | undefined} */
const answer_of = ({nodes}, {address}) => nodes.items.find((one) => one.node === address);

/** @type {(member: Api.Member, node?: Api.Node) => [Tone, string]} */
function state_of({state, replicas, moves_clients}, node) {
  if (state !== 'up') return [state === 'down' ? 'bad' : 'warn', state];
  if (replicas?.copying) return ['warn', `copies ${counted(replicas.copying, 'replica')}`];
  if (moves_clients) return ['warn', 'moves clients'];
  if (!node) return ['warn', 'does not answer'];
  return node.ready ? ['good', 'up'] : ['warn', 'not ready'];
}

/** @type {(shard: Api.Shard, member: Api.Member) => string} */
function part_in(shard, {address, state, replicas}) {
  if (state === 'down') return 'none';
  if (replicas?.receiving.includes(shard.shard)) return 'copies';
  if (shard.leader === address) return 'leads';
  return shard.voters.includes(address) ? 'votes' : 'none';
}

/** @type {(radius: number, turns: number) => number[]} */
const on_circle = (radius, turns) =>
  [radius * Math.sin(2 * Math.PI * turns), -radius * Math.cos(2 * Math.PI * turns)];

/** @type {(survey: Survey, member: Api.Member, place: number[]) => Element} */
function dial(survey, member, [x, y]) {
  const [{shards}, {address}] = [survey, member];
  const [tone, state] = state_of(member, answer_of(survey, member));
  const gap = Math.min(0.1, shards.length / 160);
  const segments = shards.map((shard, at) => {
    const [from, to] = [at + gap, at + 1 - gap].map((end) =>
      on_circle(kDialRadius, end / shards.length).join(' '));
    const is_long = Number(shards.length === 1);
    return svg('path', {class: `part ${part_in(shard, member)}`,
      d: `M${from}A${kDialRadius} ${kDialRadius} 0 ${is_long} 1 ${to}`},
    svg('title', {}, `Shard ${shard.shard}`));
  });
  return svg('g', {transform: `translate(${x} ${y})`},
    svg('circle', {r: kDialRadius + 10}), segments,
    svg('text', {class: `state ${tone}`, y: 8}, kSigns[tone], svg('title', {}, state)),
    svg('text', {y: y < 0 ? -kDialRadius - 14 : kDialRadius + 24}, svg('title', {}, address),
      address.length > kDialNameMax ? `${address.slice(0, kDialNameMax - 1)}…` : address));
}

/** @param {Survey} survey */
function cluster_picture(survey) {
  const members = members_of(survey);
  // The shards of one leader lie together, in the same place on every dial.
  const rank = (/** @type {Api.Shard} */ {leader}) =>
    members.findIndex((one) => one.address === leader);
  const shards = [...survey.shards].sort((one, two) => rank(one) - rank(two));
  const radius = members.length === 1 ? 0 : Math.max(96, 25 * members.length);
  const places = members.map((_, at) => on_circle(radius, at / members.length));
  const pairs = members.flatMap((_, one) => members.slice(0, one).map((_, two) => [two, one]));
  const is_whole = (/** @type {number[]} */ [one, two]) => are_linked(members[one], members[two]);
  const broken = pairs.filter((pair) => !is_whole(pair))
    .map((pair) => pair.map((at) => members[at].address).join(' and '));
  const top = -radius - kDialRadius - 30;
  const bottom = Math.max(...places.map(([, y]) => y)) + kDialRadius + 30;
  const half_width = Math.max(160, radius + 72);
  const label = `${counted(members.length, 'node')}. ` +
    (broken.length ? `No link between ${broken.join(', ')}.` : 'No link is broken.');
  return el('figure', {class: 'picture'},
    svg('svg', {viewBox: `${-half_width} ${top} ${2 * half_width} ${bottom - top}`, role: 'img',
      'aria-label': label},
    pairs.map((pair) => svg('path', {class: is_whole(pair) ? 'link' : 'link broken',
      d: `M${pair.map((at) => places[at].join(' ')).join('L')}`})),
    members.map((member, at) => dial({...survey, shards}, member, places[at]))),
    picture_legend({'part leads': 'leads a shard', 'part votes': 'voter', 'part copies': 'copies',
      'link broken': 'no link'}));
}

/** @type {(survey: Survey, member: Api.Member) => HTMLElement} */
const node_badge = (survey, member) =>
  badge(state_of(member, answer_of(survey, member))[0], node_name(member.address));

/** @type {(survey: Survey, member: Api.Member) => Child} */
function shard_row(survey, member) {
  const {address, shards = ''} = member;
  const held = [...shards].flatMap((letter, shard) =>
    (letter in kReplicaKinds ? [{shard, kind: kReplicaKinds[letter]}] : []));
  return [node_badge(survey, member),
    svg('svg', {viewBox: `0 0 ${shards.length || 1} 16`, preserveAspectRatio: 'none', role: 'img',
      'aria-label': `Shards of ${address}: ${held.map((one) => one.shard).join(', ') || 'none'}`},
    svg('path', {class: 'part', d: `M0 8H${shards.length}`}),
    held.map(({shard, kind: [style, meaning]}) =>
      svg('path', {class: `part ${style}`, d: `M${shard + 0.08} 8h0.84`},
        svg('title', {}, `Shard ${shard}: ${meaning}`))))];
}

/** @param {Survey} survey */
function shard_map(survey) {
  const {members, spread} = survey;
  const moves = spread?.replicas_to_move ?? 0;
  const running = members.filter((one) => one.state !== 'down' && one.replicas_held);
  const apart = running.filter((one) => running.some((two) => one !== two && !are_linked(one, two)));
  return el('figure', {class: 'picture'},
    note('Each row is a storage node, and each column a shard with ',
      spread?.copies === 5 ? 'five copies. ' : 'three copies. ',
      moves > 0 ? `${counted(moves, 'replica')} still to move. ` : 'No replica is to move. ',
      apart.length > 0 && `Links are broken among ${apart.map((one) => one.address).join(', ')}.`),
    el('div', {class: 'map'}, members.map((one) => shard_row(survey, one))),
    picture_legend(Object.fromEntries(Object.values(kReplicaKinds)
      .map(([style, meaning]) => [`part ${style}`, meaning]))));
}

/** @param {Record<string, string>} meanings These are by style. */
function picture_legend(meanings) {
  return el('figcaption', {}, el('ul', {}, Object.entries(meanings).map(([style, meaning]) =>
    el('li', {}, svg('svg', {viewBox: '0 0 18 12', 'aria-hidden': 'true'},
      svg('path', {class: style, d: 'M0 6H18'})), meaning))));
}

/** @param {Survey} survey */
const edge_grid = (survey) => survey.edges.length > 0 && el('div', {class: 'edges'},
  note(`${counted(survey.edges.length, 'edge node')}, with the clients of each`),
  el('ul', {}, survey.edges.map((one) => el('li', {}, node_badge(survey, one),
    el('strong', {}, if_known(answer_of(survey, one)?.connections, rounded))))));

/** @typedef {Column<{member: Api.Member, node?: Api.Node}>} NodeColumn */

/** @type {(survey: Survey, title: string, members: Api.Member[], more: NodeColumn[]) => Child} */
const member_table = (survey, title, members, more) => members.length > 0 &&
  short_table(`${title}s`, [
    {title, class: 'named', cell: ({member}) =>
      [node_name(member.address), member.zone && ` (${member.zone})`]},
    {title: 'State', cell: ({member, node}) => badge(...state_of(member, node))},
    {title: 'Clients', class: 'number', cell: ({node}) => count(node?.connections)},
    {title: 'CPU', class: 'number wide', cell: ({member, node}) =>
      if_known(past.cores.get(member.address),
        (cores) => percent(1000 * cores / (node?.load?.granted_millicores || 1000)))},
    {title: 'Memory', class: 'number wide', cell: ({node}) => if_known(node?.memory_bytes, size)},
    ...more,
    {title: 'Up for', class: 'number wide', cell: ({node}) =>
      if_known(node?.uptime_seconds, duration)},
    {title: 'Version', class: 'number wide', cell: ({node}) => node?.version ?? '–'},
  ], members.map((member) => ({member, node: answer_of(survey, member)})));

/** @type {(survey: Survey, members: Api.Member[]) => Child} */
const node_table = (survey, members) => member_table(survey, 'Node', members, [
  {title: 'Disk free', class: 'number', cell: ({node}) => (node?.disk
    ? el('span', {title: `The store takes ${size(node.disk.store_bytes)}. ` +
        `The reserve is ${size(node.disk.reserve_bytes)}.`}, size(node.disk.free_bytes)) : '–')},
  {title: 'Leads', class: 'number wide', cell: ({member}) =>
    [survey.shards.filter((one) => part_in(one, member) === 'leads').length,
      survey.spread && ` of ${member.replicas_held}`]},
]);

/** @type {(survey: Survey, members: Api.Member[]) => Child} */
const edge_table = (survey, members) => member_table(survey, 'Edge node', members, []);
