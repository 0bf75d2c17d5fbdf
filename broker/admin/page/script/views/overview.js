// The overview: the promise, the alarms, the cluster, and the plots.

const kOverviewPauseMs = 2000;

const queues_link = () => el('a', {href: '#/queues'}, 'Show the longest queues');
const connectors_link = () => el('a', {href: '#/connectors'}, 'Show the connectors');

/**
 * What to do about an alarm, beyond what the node says.
 * @type {Record<string, () => Child>}
 */
const kAdvice = {
  node_away: () => ['Start it, or mend the network. If its disk is lost, start it with an empty ',
    'directory. If it is gone for good, use ', code('godwit cluster remove'), '.',
    ' An edge node leaves the list by itself.'],
  not_ready: () => 'That passes if it starts or copies. If it lasts, look at the other nodes.',
  disk_space_low: queues_link,
  connector_blocked: connectors_link,
  connector_misses_messages: connectors_link,
  connector_undefined: connectors_link,
  connector_without_owner: connectors_link,
  messages_dropped: () =>
    [el('a', {href: '#/trace?filter=%23'}, 'Trace the messages'), ' · ', queues_link()],
};

/** @param {Api.Alarm[]} alarms */
const alarm_list = (alarms) => alarms.length > 0 &&
  card(counted(alarms.length, 'alarm'), el('ul', {class: 'alarms'},
    alarms.map(({name, node, detail}) => el('li', {},
      el('h3', {}, badge('warn', `${in_words(name)}: ${node}`)),
      el('p', {}, `${detail} `, kAdvice[name]?.())))));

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
function totals({nodes, shards}) {
  const clients = sum(nodes.items.map((one) => one.connections));
  const sessions = sum(shards.map((one) => one.sessions));
  const queued = sum(shards.map((one) => one.queued_messages));
  const is_unused = clients === 0 && nodes.items.every((one) => one.received === 0);
  /** @type {(href: string, number: number, label: string) => HTMLElement} */
  const total = (href, number, label) => el('a', {href}, el('strong', {}, count(number)), label);
  return [
    el('div', {class: 'totals'},
      total('#/clients', clients, 'connected'),
      total('#/sessions', sessions, inflected(sessions, 'stored session')),
      total('#/queues', queued, inflected(queued, 'queued message'))),
    is_unused && el('p', {class: 'invite'}, 'No message has come yet. ',
      el('a', {href: '#/live'}, 'Publish one, and see it arrive')),
  ];
}

/** Makes the plots of rates and amounts. `update` draws them anew. */
function make_plots() {
  const plots = [...Array(5).fill(kCountAxis), kSizeAxis].map((axis) => new Plot(axis));
  const [traffic, losses, queued, connections, sessions, memory] = plots;
  /** @type {(name: typeof kCounters[number]) => Series} */
  const rate = (name) => ({name, value: (one) => one.rates?.[name]});
  /** @param {Survey} survey */
  const update = (survey) => {
    traffic.show('Messages a second', [rate('received'), rate('sent')]);
    losses.show('Dropped and refused a second', [rate('dropped'), rate('refused')]);
    queued.show('Queues of stored sessions', [{name: 'messages', value: (one) => one.queued}]);
    connections.show('Connections', [{name: 'clients', value: (one) => one.connections}]);
    sessions.show('Stored sessions', [{name: 'sessions', value: (one) => one.sessions}]);
    memory.show('Memory', survey.members.length > kLineStyles
      ? [{name: 'largest node', value: (one) => Math.max(...one.memory.values())},
        {name: 'smallest node', value: (one) => Math.min(...one.memory.values())}]
      : members_of(survey).map(({node, address}) =>
        ({name: `node ${node}`, value: (one) => one.memory.get(address)})));
  };
  return {element: el('div', {class: 'plots'}, plots.map((one) => one.element)), update};
}

/** @param {Place} place */
function overview_view({signal}) {
  const [alarms, picture, shards] = [el('div'), el('div'), el('div')];
  const figures = el('div', {class: 'flow'});
  const verdict = el('div', {role: 'status'},
    banner({tone: 'quiet', title: 'Asking the nodes…', text: ''}));
  const [plots, threads, stages] = [make_plots(), make_threads(), make_stages()];
  const details = el('div', {class: 'stack', hidden: true}, alarms,
    el('section', {class: 'card cluster', 'aria-label': 'Cluster'}, picture,
      el('div', {class: 'flow'}, figures, el('details', {}, el('summary', {}, 'Shards'), shards))),
    plots.element, threads.element, stages.element);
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
    picture.classList.toggle('across', survey.spread !== null);
    patch(picture, survey.spread ? shard_map(survey) : cluster_picture(survey));
    patch(figures, totals(survey), node_table(survey), edge_table(survey), note(
      alarms_of(survey).length === 0 && 'No alarm is in force. ',
      survey.members.length > 0 && `This is the cluster as ${account.me?.node} sees it. `,
      survey.unread > 0 &&
        `Sessions and queues lack ${counted(survey.unread, 'shard')} that cannot be read. `,
      survey.nodes.missing.length > 0 && 'Rates and connections lack the nodes that are away.'));
    patch(shards, shard_table(survey));
    past.add(survey);
    plots.update(survey);
    threads.update(survey);
    stages.update();
  });
  return [el('h1', {class: 'unseen'}, 'Overview'), verdict, details];
}
