// Shows how long the stages of a message have taken in the last minute.

const kStageSpanMs = 60_000;

/** Each stage, and from when its time counts. */
const kStages = {
  received: 'the read of the PUBLISH',
  routed: 'the read of the PUBLISH',
  synced: 'the proposal of the leader',
  committed: 'the proposal of the leader',
  delivered: 'its commit, or its arrival',
  acknowledged: 'the read of the PUBLISH',
};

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

/** @type {(chosen: string, choose: (stage: string) => void) => HTMLElement} */
function stage_table(chosen, choose) {
  const rows = Object.entries(kStages).map(([stage, origin]) => {
    const counts = past.recent(stage, kStageSpanMs);
    const [median, tail] = [0.5, 0.99].map((share) => past.quantile(counts, share));
    return {stage, origin, median, tail, total: sum(counts)};
  });
  const written = (/** @type {number | null} */ value) =>
    (value === null ? '–' : `${value === past.bounds.at(-1) ? '≥ ' : ''}${latency(value)}`);
  return short_table('Stages', [
    {title: 'Stage', cell: ({stage}) => button(in_words(stage), () => choose(stage),
      {class: 'link', 'aria-pressed': String(stage === chosen)})},
    {title: 'Counted from', class: 'wide soft', cell: ({origin}) => origin},
    {title: 'Log scale', class: 'wide grow', cell: ({median, tail}) =>
      median !== null && tail !== null && stage_bar(median, tail)},
    {title: 'Median', class: 'number', cell: ({median}) => written(median)},
    {title: 'p99', class: 'number', cell: ({tail}) => written(tail)},
    {title: 'Count', class: 'number', cell: ({total}) => rounded(total)},
  ], rows);
}

/** Makes the table of the stages, and a plot of the one that is chosen. */
function make_stages() {
  const [table, plot] = [el('div'), new Plot(kLatencyAxis)];
  let stage = 'delivered';
  /** @type {(name: string, share: number) => Series} */
  const quantile = (name, share) =>
    ({name, value: (one) => past.quantile(one.stages.get(stage) ?? [], share)});
  const update = (chosen = stage) => {
    stage = chosen;
    patch(table, stage_table(stage, update));
    plot.show(`Time until ${stage}`, [quantile('median', 0.5), quantile('p99', 0.99)]);
  };
  const element = el('div', {class: 'timing'},
    card('Stages of a message', table,
      note('These are estimates from samples of the last minute. Choose a stage to plot it.')),
    plot.element);
  return {element, update};
}
