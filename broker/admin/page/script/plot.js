// Plots the samples over time. The legend has the newest values, or those under the pointer.

const kPlotSpanMinMs = 60_000;
// A line is interrupted between two values that are further apart.
const kLineGapMs = 50_000;
const kDatedAgeMs = 43_200_000;

/**
 * Older times show their day.
 * @param {number} oldest_ms
 */
const clock_for = (oldest_ms) => (Date.now() - oldest_ms > kDatedAgeMs ? day_and_clock : clock);

/**
 * Returns the next round number, whose half is round too.
 * @type {(value: number, unit: number) => number}
 */
function round_up(value, unit) {
  if (value > unit) return unit * round_up(value / unit, unit);
  const power = 10 ** Math.floor(Math.log10(value));
  const round = power * ([1, 2, 4, 6, 8].find((step) => step * power >= value) ?? 10);
  return round === 1000 ? unit : round;
}

/** @type {(format: (value: number) => string, unit: number, top_min?: number) => Axis} */
const linear_axis = (format, unit, top_min = 2) => (values) => {
  const top = round_up(Math.max(top_min, 1.05 * Math.max(...values)), unit);
  return {format, marks: [top, top / 2, 0], height_of: (value) => value / top};
};

const kCountAxis = linear_axis(rounded, 1000);
const kSizeAxis = linear_axis(size, 1024);

/**
 * It is logarithmic, since a message that has waited in a queue is a million times slower.
 * @type {Axis}
 */
const kLatencyAxis = (values) => {
  const least = Math.floor(Math.log10(Math.min(1000, ...values)));
  const powers = Math.max(2, Math.ceil(Math.log10(Math.max(1000, ...values))) - least);
  const marks = Array.from({length: powers + 1}, (_, at) => 10 ** (least + powers - at));
  return {format: latency, marks, height_of: (value) => (Math.log10(value) - least) / powers};
};

/** @template {{time_ms: number}} T */
class Plot {
  element = el('figure', {class: 'card plot'});
  /** @type {number | null} The place of the pointer, from 0 to 1. */
  #pointed = null;
  #title = '';
  /** @type {Series<T>[]} */
  #series = [];
  /** @type {T[]} */
  #samples = [];
  #gap_ms;
  #span_min_ms;
  #axis;

  /** @param {Axis} axis */
  constructor(axis, {gap_ms = kLineGapMs, span_min_ms = kPlotSpanMinMs} = {}) {
    this.#axis = axis;
    this.#gap_ms = gap_ms;
    this.#span_min_ms = span_min_ms;
    this.element.onpointermove = ({clientX}) => {
      const area = this.element.querySelector('.area')?.getBoundingClientRect();
      this.#point_at(area ? (clientX - area.left) / area.width : null);
    };
    this.element.onpointerleave = () => this.#point_at(null);
  }

  /** @param {string} title @param {Series<T>[]} series @param {T[]} samples */
  show(title, series, samples) {
    this.#samples = samples;
    this.#title = title;
    this.#series = series;
    this.#draw();
  }

  /** @param {number | null} place */
  #point_at(place) {
    this.#pointed = place;
    this.#draw();
  }

  #draw() {
    const samples = this.#samples;
    const newest = samples.at(-1);
    if (!newest) return;
    const span_ms = Math.max(this.#span_min_ms, newest.time_ms - samples[0].time_ms);
    const x_of = (/** @type {T} */ one) => 1 - (newest.time_ms - one.time_ms) / span_ms;
    const distance = (/** @type {T} */ one) => Math.abs(x_of(one) - (this.#pointed ?? 1));
    const read = samples.reduce((best, one) => (distance(one) < distance(best) ? one : best));
    const values = this.#series.flatMap(({value}) => samples.flatMap((one) => value(one) ?? []));
    const {format, marks, height_of} = this.#axis(values);
    const grid = marks.map((one) => `M0 ${1 - height_of(one)}H1`).join('');
    const label = `${this.#title}: at most ${format(values.length ? Math.max(...values) : 0)} ` +
      `in the last ${duration(span_ms / 1000)}`;
    const time = clock_for(newest.time_ms - span_ms);
    patch(this.element,
      el('figcaption', {}, el('h2', {}, this.#title), this.#legend(read, format)),
      el('div', {class: 'scale'}, marks.map((one) => el('span', {}, format(one)))),
      svg('svg',
        {class: 'area', viewBox: '0 0 1 1', preserveAspectRatio: 'none', role: 'img',
          'aria-label': label},
        svg('path', {class: 'grid', d: grid}),
        this.#series.map((one, at) =>
          svg('path', {class: `line line-${at}`, d: this.#path(one, x_of, height_of)})),
        this.#pointed !== null && svg('path', {class: 'cursor', d: `M${x_of(read)} 0V1`})),
      el('div', {class: 'times'},
        el('span', {}, time(newest.time_ms - span_ms)),
        this.#pointed !== null && el('strong', {}, time(read.time_ms)),
        el('span', {}, time(newest.time_ms))));
  }

  /** @param {T} sample @param {(value: number) => string} format */
  #legend(sample, format) {
    return el('ul', {}, this.#series.map(({name, value}, at) => {
      const number = value(sample);
      return el('li', {},
        svg('svg', {viewBox: '0 0 18 4', 'aria-hidden': 'true'},
          svg('path', {class: `line line-${at}`, d: 'M1 2H17'})),
        `${name} `, el('strong', {}, if_known(number, format)));
    }));
  }

  /**
   * The line is interrupted where nothing is known. A value alone is a dot.
   * @param {Series<T>} series
   * @param {(sample: T) => number} x_of
   * @param {(value: number) => number} height_of
   */
  #path({value}, x_of, height_of) {
    let last_ms = -Infinity;
    return this.#samples.map((sample) => {
      const number = value(sample);
      if (typeof number !== 'number') return '';
      const point = `${x_of(sample).toFixed(4)} ${(1 - height_of(number)).toFixed(4)}`;
      const goes_on = sample.time_ms - last_ms <= this.#gap_ms;
      last_ms = sample.time_ms;
      return goes_on ? `L${point}` : `M${point}h0`;
    }).join('');
  }
}
