// Shows how long the stages of a message have taken in the last minute.

const kStageSpanMs = 60_000;

/** These stages count from the read of the PUBLISH. Each has a label and a meaning. */
const kStagesSinceRead = {
  received: ['Received', 'decoded and allowed'],
  routed: ['Routed', 'handed to subscribers and shards'],
  acknowledged: ['Acknowledged', 'PUBACK or PUBREC is sent'],
};
/** Other threads or nodes time these steps, and do not know when the PUBLISH was read. */
const kSingleSteps = {
  synced: ['Disk write', 'a log entry, at the leader'],
  committed: ['Commit', 'a log entry, at a majority'],
  delivered: ['Delivery', 'the wait for a subscriber'],
};
/** @type {Record<string, string[]>} */
const kStages = {...kStagesSinceRead, ...kSingleSteps};

/** Draws the median as a dot, and a line to the 99th percentile, on a logarithmic scale. */
function stage_bar(/** @type {number} */ median, /** @type {number} */ tail) {
  const [least, most] = [past.bounds[0] / 2, past.bounds.at(-1) ?? 1];
  const place = (/** @type {number} */ value) =>
    `${100 * Math.max(0, Math.log(value / least) / Math.log(most / least))}%`;
  return svg('svg', {class: 'range', 'aria-hidden': 'true'},
    svg('line', {class: 'grid', x1: 0, x2: '100%', y1: 6, y2: 6}),
    svg('line', {class: 'line line-0', x1: place(median), x2: place(tail), y1: 6, y2: 6}),
    svg('circle', {cx: place(median), cy: 6, r: 4}));
}

/**
 * @type {(title: string, stages: Record<string, string[]>, chosen: string,
 *   choose: (stage: string) => void) => HTMLElement}
 */
function stage_table(title, stages, chosen, choose) {
  const rows = Object.entries(stages).map(([stage, [label, meaning]]) => {
    const counts = past.recent(stage, kStageSpanMs);
    const [median, tail] = [0.5, 0.99].map((share) => past.quantile(counts, share));
    return {stage, label, meaning, median, tail, total: sum(counts)};
  });
  const written = (/** @type {number | null} */ value) =>
    (value === null ? '–' : `${value === past.bounds.at(-1) ? '≥ ' : ''}${latency(value)}`);
  return short_table(`${title}s`, [
    {title, cell: ({stage, label}) => button(label, () => choose(stage),
      {class: 'link', 'aria-pressed': String(stage === chosen)})},
    {title: 'Meaning', class: 'wide soft', cell: ({meaning}) => meaning},
    {title: 'Log scale', class: 'wide grow', cell: ({median, tail}) =>
      median !== null && tail !== null && stage_bar(median, tail)},
    {title: 'Median', class: 'number', cell: ({median}) => written(median)},
    {title: 'p99', class: 'number', cell: ({tail}) => written(tail)},
    {title: 'Count', class: 'number', cell: ({total}) => rounded(total)},
  ], rows);
}

/** Makes the table of the stages, and a plot of the one that is chosen. */
function make_stages() {
  const table = el('div', {class: 'flow'});
  /** @type {Plot<Sample>} */
  const plot = new Plot(kLatencyAxis);
  let stage = 'acknowledged';
  /** @type {(name: string, share: number) => Series} */
  const quantile = (name, share) =>
    ({name, value: (one) => past.quantile(one.stages.get(stage) ?? [], share)});
  const update = (chosen = stage) => {
    stage = chosen;
    patch(table, note('Every stage counts from the moment at which the PUBLISH is read.'),
      stage_table('Stage', kStagesSinceRead, stage, update),
      el('h2', {}, 'Duration of single steps'), stage_table('Step', kSingleSteps, stage, update));
    plot.show(stage in kSingleSteps ? `${kStages[stage][0]} time` : `Time until ${stage}`,
      [quantile('median', 0.5), quantile('p99', 0.99)], past.shown());
  };
  const element = el('div', {class: 'timing'},
    card('Stages of a message', table,
      note('These are estimates from samples of the last minute. Choose a row to plot it.')),
    plot.element);
  return {element, update};
}
