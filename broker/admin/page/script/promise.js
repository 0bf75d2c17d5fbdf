// Judges whether the promise holds: what was acknowledged is on disk on a majority for every
// persistent session, and will be delivered; what cannot be made safe is not acknowledged.

// A member in one of these states may still store what a leader sends.
const kStoringStates = ['up', 'leaving', 'unreachable', 'being removed'];

/** @type {(one: Api.Member, other: Api.Member) => boolean} */
const are_linked = (one, other) =>
  one.reaches.includes(other.node) && other.reaches.includes(one.node);

/** @param {Survey} survey */
const alarms_of = ({nodes}) => [
  ...nodes.missing.map(({node, reason}) => ({name: 'node_away', node, detail: reason})),
  ...nodes.items.flatMap((one) => one.alarms),
];

/**
 * Returns how many more voters of a shard may fail, or -1 if it cannot acknowledge now. Only a
 * voter that is up and whole counts as a reserve.
 * @type {(shard: Api.Shard, members: Api.Member[]) => number}
 */
function reserve_of(shard, members) {
  const majority = Math.floor(shard.voters.length / 2) + 1;
  const voters = members.filter((one) => shard.voters.includes(one.address));
  const storing = voters.filter((one) => kStoringStates.includes(one.state));
  if (shard.leader === null || storing.length < majority) return -1;
  const firm = voters.filter((one) =>
    one.state === 'up' && !one.replicas?.copying && !one.replicas?.missing);
  const all_linked = firm.every((one) => firm.every((two) => one === two || are_linked(one, two)));
  return all_linked ? Math.max(0, firm.length - majority) : 0;
}

/** @type {(survey: Survey) => Verdict} */
function verdict_of_cluster({shards, members, unread, spread}) {
  const reserves = shards.map((shard) => reserve_of(shard, members));
  const stuck = reserves.filter((one) => one < 0).length + unread;
  if (stuck > 0 || shards.length === 0) {
    return {
      tone: 'bad',
      title: `${stuck} of ${counted(shards.length + unread, 'shard')} cannot acknowledge`,
      text: 'As this node sees it, they lack a leader or a majority that can store. What cannot ' +
        'be made safe is not acknowledged, so their publishers wait or are refused. What was ' +
        'acknowledged earlier is delivered when a majority is back with its disks.',
    };
  }
  const reserve = spread?.failures_tolerated ?? Math.min(...reserves);
  const holds = 'What was acknowledged is on disk on a majority for every persistent session, ' +
    'and will be delivered. Every shard has a leader and a majority of its voters.';
  if (reserve > 0) {
    return {tone: 'good', title: `The promise holds, and ${counted(reserve, 'node')} may fail`,
      text: holds};
  }
  return {tone: 'warn', title: 'The promise holds, but no further node may fail',
    text: `${holds} Another failure can stop acknowledgements until a node is back.`};
}

/** @type {(survey: Survey) => Verdict} */
function verdict_of_one(survey) {
  const obstacle = alarms_of(survey).find(({name}) =>
    ['not_ready', 'disk_space_low', 'node_away'].includes(name));
  if (obstacle) return {tone: 'bad', title: 'This node cannot acknowledge', text: obstacle.detail};
  return {
    tone: 'good',
    title: 'The promise holds, on one disk',
    text: 'What was acknowledged is on the disk of this node for every persistent session, and ' +
      'will be delivered, also after a crash. Nothing is stored for a clean session. The node ' +
      'runs alone: nobody is served while it is down, and there is no copy.',
  };
}

/** @type {(survey: Survey) => Verdict} */
function verdict_of(survey) {
  // Between `[storage]` and its option, no line may begin another table.
  if (survey.configs.some((toml) => /^\[storage\]\n(?:(?!\[).*\n)*?enabled = false/m.test(toml))) {
    return {tone: 'warn', title: 'Nothing is on disk',
      text: 'storage.enabled is false, so sessions, queues and retained messages end with the ' +
        'process, whether they were acknowledged or not.'};
  }
  const verdict = survey.members.length ? verdict_of_cluster(survey) : verdict_of_one(survey);
  const exceptions = exceptions_of(survey);
  if (verdict.tone === 'bad' || exceptions.length === 0) return verdict;
  return {tone: 'warn', title: `${verdict.title}, with exceptions`,
    text: [verdict.text, ...exceptions].join(' ')};
}

/** @param {Survey} survey */
function exceptions_of(survey) {
  const has_alarm = (/** @type {string} */ name) =>
    alarms_of(survey).some((one) => one.name === name);
  return [
    survey.configs.some((toml) => /^durability = "memory"/m.test(toml)) &&
      'A listener with durability "memory" acknowledges QoS 1 before it is on disk.',
    has_alarm('store_is_old_copy') && 'A store lacks what its node had acknowledged.',
    has_alarm('lane_lost') && 'A shard takes no publishes of one node.',
    has_alarm('connector_misses_messages') && 'A connector misses messages that it had taken.',
    has_alarm('messages_dropped') &&
      'Messages were dropped in the last minute; a full queue drops acknowledged ones too.',
  ].filter(Boolean);
}
