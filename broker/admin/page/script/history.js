// Turns the counters of the nodes into samples for the plots. It lasts as long as the tab.

const kHistoryMs = 600_000;
const kGapMs = 10_000;
const kCounters = /** @type {const} */ (['received', 'sent', 'dropped', 'refused']);

/** @type {(lists: number[][]) => number[]} */
const sum_by_bucket = (lists) => (lists[0] ?? []).map((_, at) => sum(lists.map((one) => one[at])));

/** @type {(node: Api.Node, stage: string) => number[] | undefined} */
const counts_of = (node, stage) => node.stages.find((one) => one.stage === stage)?.counts;

class SampleHistory {
  /** @type {Sample[]} */
  samples = [];
  /** @type {number[]} The upper bounds of the buckets of a stage, in microseconds. */
  bounds = [];
  /** @type {Api.Node[]} */
  #before = [];

  /** @param {Survey} survey */
  add({time_ms, nodes: {items: nodes}, shards, unread}) {
    const elapsed_ms = time_ms - (this.samples.at(-1)?.time_ms ?? -Infinity);
    const follows_gap = elapsed_ms <= 0 || elapsed_ms > kGapMs;
    const pairs = follows_gap ? [] : this.#pairs(nodes);
    const rates = kCounters.map((name) =>
      [name, sum(pairs.map(([old, now]) => now[name] - old[name])) * 1000 / elapsed_ms]);
    this.bounds = nodes.find((one) => one.stages.length)?.stage_bounds_microseconds ?? this.bounds;
    this.#before = nodes;
    this.samples = this.samples.filter((one) =>
      one.time_ms < time_ms && one.time_ms >= time_ms - kHistoryMs);
    this.samples.push({
      time_ms,
      follows_gap,
      rates: pairs.length ? Object.fromEntries(rates) : null,
      stages: new Map(Object.keys(kStages).map((stage) => [stage, this.#grown(pairs, stage)])),
      connections: sum(nodes.map((one) => one.connections)),
      sessions: unread ? null : sum(shards.map((one) => one.sessions)),
      queued: unread ? null : sum(shards.map((one) => one.queued_messages)),
      memory: new Map(nodes.map((one) => [one.node, one.memory_bytes])),
    });
  }

  /**
   * Pairs each node with its previous answer, unless it was away or has started anew since.
   * @param {Api.Node[]} nodes
   */
  #pairs(nodes) {
    return nodes.flatMap((now) => {
      const old = this.#before.find((one) => one.node === now.node);
      const goes_on = old && old.uptime_seconds <= now.uptime_seconds &&
        kCounters.every((name) => old[name] <= now[name]);
      return goes_on ? [[old, now]] : [];
    });
  }

  /**
   * Returns what each bucket has gained.
   * @param {Api.Node[][]} pairs
   * @param {string} stage
   */
  #grown(pairs, stage) {
    const gains = pairs.map(([old, now]) => (counts_of(now, stage) ?? [])
      .map((number, at) => Math.max(0, number - (counts_of(old, stage)?.[at] ?? 0))));
    return sum_by_bucket(gains.filter((one) => one.length === this.bounds.length + 1));
  }

  /** Returns the buckets of a stage over the latest time. */
  recent(/** @type {string} */ stage, /** @type {number} */ span_ms) {
    const since = (this.samples.at(-1)?.time_ms ?? 0) - span_ms;
    const recent = this.samples.filter((one) => one.time_ms > since);
    return sum_by_bucket(recent.map((one) => one.stages.get(stage) ?? []).filter(sum));
  }

  /**
   * Interpolates within a bucket as Prometheus does, so the result is at most the last bound.
   * @param {number[]} counts
   * @param {number} share
   */
  quantile(counts, share) {
    let rank = share * sum(counts);
    if (rank === 0) return null;
    for (const [at, upper] of this.bounds.entries()) {
      const lower = this.bounds[at - 1] ?? 0;
      if (rank <= counts[at]) return lower + (upper - lower) * rank / counts[at];
      rank -= counts[at];
    }
    return this.bounds.at(-1) ?? null;
  }
}

const past = new SampleHistory();
