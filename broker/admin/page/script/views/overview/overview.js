// The overview: the promise, the alarms, the cluster, and the plots.

const kOverviewPauseMs = 2000;
// With more nodes, the tables and the threads show a selection until the user asks for all.
const kListedNodesMax = 6;

const queues_link = () => el('a', {href: '#/queues'}, 'Show the longest queues');
const connectors_link = () => el('a', {href: '#/connectors'}, 'Show the connectors');

/**
 * What to do about an alarm, beyond what the node says.
 * @type {Record<string, () => Child>}
 */
const kAdvice = {
  node_away: () => ['Start it, or mend the network. If its disk is lost, start it with an empty ',
    'directory. If it is gone for good, use ', code('godwit cluster remove NODE'), '.',
    ' An edge node leaves the list by itself.'],
  not_ready: () => 'That passes if it starts or copies. If it lasts, look at the other nodes.',
  disk_space_low: queues_link,
  connector_blocked: connectors_link,
  connector_misses_messages: connectors_link,
  connector_retrying: connectors_link,
  connector_undefined: connectors_link,
  connector_without_owner: connectors_link,
  messages_dropped: () =>
    [el('a', {href: '#/trace?filter=%23'}, 'Trace the messages'), ' · ', queues_link()],
};

/**
 * An alarm that several nodes raise in the same words is listed once.
 * @param {Api.Alarm[]} alarms
 */
function alarm_list(alarms) {
  const items = alarms.map((alarm) => {
    const {name, detail} = alarm;
    const same = alarms.filter((one) => one.name === name && one.detail === detail);
    const nodes = same.map((one) => one.node).join(', ');
    const is_shared = same.length > 1;
    return same[0] === alarm && el('li', {},
      el('h3', {}, badge('warn',
        `${in_words(name)}: ${is_shared ? counted(same.length, 'node') : nodes}`)),
      el('p', {}, `${detail} `, kAdvice[name]?.()), is_shared && note(nodes));
  });
  return alarms.length > 0 &&
    card(counted(alarms.length, 'alarm'), el('ul', {class: 'alarms'}, items));
}

/**
 * Asks one question after the other, since a node runs few requests at once.
 * @param {Map<string, {started_ms: number, toml: string}>} configs Those that are known, by node.
 * @returns {Promise<Survey>}
 */
async function take_survey(configs) {
  /** @type {Api.Page<Api.Node>} */
  const nodes = await api('GET', 'nodes');
  const time_ms = Date.now();
  // These come second, as the first answer is late when a node has just fallen silent.
  const cluster = await api('GET', 'cluster');
  const {nodes: members, edge_nodes: edges = []} = cluster;
  const shards = (await api('GET', 'shards')).items;
  // What the promise depends on changes only when a node starts.
  for (const {node, uptime_seconds} of nodes.items) {
    if (edges.some((/** @type {Api.Member} */ one) => one.address === node)) continue;
    const started_ms = time_ms - 1000 * uptime_seconds;
    if (Math.abs(started_ms - (configs.get(node)?.started_ms ?? 0)) > kOverviewPauseMs) {
      configs.set(node, {started_ms, toml: (await api('GET', 'config', {node})).toml});
    }
  }
  return {time_ms, nodes, members, edges, shards, spread: cluster.is_spread ? cluster : null,
    unread: Math.max(0, (members[0]?.shards?.length ?? 0) - shards.length),
    configs: [...configs.values()].map((one) => one.toml)};
}

/** @param {Survey} survey */
const survey_note = (survey) => note(
  alarms_of(survey).length === 0 && 'No alarm is in force. ',
  survey.members.length > 0 && `This is the cluster as ${account.me?.node} sees it. `,
  !are_leaders_heard(survey) &&
    'Sessions, subscriptions and queues are not counted while a shard has no leader that answers. ',
  survey.nodes.missing.length > 0 && 'The figures lack the nodes that are away. ',
  survey.nodes.items.some((one) => !one.load) &&
    'Nodes of version 0.2.0 do not report CPU, disk space or absent clients.');

/** Makes the card of the cluster. A large cluster lists only the nodes that need attention. */
function make_cluster() {
  const [tables, picture] = [el('div', {class: 'flow'}), el('div')];
  const element = el('section', {class: 'card cluster', 'aria-label': 'Cluster'}, tables, picture);
  let shows_all = false;
  /** @param {Survey} survey */
  const update = (survey) => {
    const all = [...members_of(survey), ...survey.edges];
    const is_large = all.length > kListedNodesMax;
    const troubled = all.filter((one) => state_of(one, answer_of(survey, one))[0] !== 'good');
    const listed = is_large && !shows_all ? troubled : all;
    element.classList.toggle('across', survey.spread !== null || is_large);
    patch(tables,
      is_large && el('p', {},
        `${all.length - troubled.length} of ${all.length} nodes are up and ready. `,
        button(shows_all ? 'List fewer nodes' : 'List all nodes', () => {
          shows_all = !shows_all;
          update(survey);
        }, {class: 'link'})),
      node_table(survey, listed.filter((one) => !survey.edges.includes(one))),
      edge_table(survey, listed.filter((one) => survey.edges.includes(one))), survey_note(survey));
    patch(picture, survey.spread ? shard_map(survey) : cluster_picture(survey),
      is_large && edge_grid(survey));
  };
  return {element, update};
}

/** @param {Place} place */
function overview_view({signal}) {
  const [alarms, figures] = [el('div'), el('section', {class: 'card', 'aria-label': 'Totals'})];
  const verdict = el('div', {role: 'status'},
    banner({tone: 'quiet', title: 'Asking the nodes…', text: ''}));
  const draw_plots = () => {
    trends.update();
    stages.update();
  };
  const [cluster, trends] = [make_cluster(), make_trends(draw_plots)];
  const [threads, stages] = [make_threads(), make_stages()];
  const details = el('div', {class: 'stack', hidden: true}, alarms, figures, cluster.element,
    trends.element, threads.element, stages.element);
  const configs = new Map();
  poll(signal, kOverviewPauseMs, async () => {
    const survey = await take_survey(configs).catch((error) => {
      patch(verdict, banner({tone: 'quiet', title: 'It is unknown whether the promise holds',
        text: 'What stands below is the last that was known. Try the page of another node.'}));
      details.classList.add('stale');
      throw error;
    });
    if (signal.aborted) return;
    details.hidden = false;
    details.classList.remove('stale');
    patch(verdict, banner(verdict_of(survey)));
    patch(alarms, alarm_list(alarms_of(survey)));
    patch(figures, totals(survey, past.add(survey)));
    cluster.update(survey);
    threads.update(survey);
    await past.fill_gaps();
    draw_plots();
  });
  return [el('h1', {class: 'unseen'}, 'Overview'), verdict, details];
}
