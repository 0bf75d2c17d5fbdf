// Plots the samples over time. The legend has the newest values, or those under the pointer.

const kPlotSpanMinMs = 60_000;
const kLineStyles = 5; // page.css has so many pairs of a colour and a dash.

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

class Plot {
  element = el('figure', {class: 'card plot'});
  /** @type {number | null} The place of the pointer, from 0 to 1. */
  #pointed = null;
  #title = '';
  /** @type {Series[]} */
  #series = [];
  #format;

  /** @param {(value: number) => string} format */
  constructor(format) {
    this.#format = format;
    this.element.onpointermove = ({clientX}) => {
      const area = this.element.querySelector('.area')?.getBoundingClientRect();
      this.#point_at(area ? (clientX - area.left) / area.width : null);
    };
    this.element.onpointerleave = () => this.#point_at(null);
  }

  /** @param {string} title @param {Series[]} series */
  show(title, series) {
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
    const {samples} = past;
    const newest = samples.at(-1);
    if (!newest) return;
    const span_ms = Math.max(kPlotSpanMinMs, newest.time_ms - samples[0].time_ms);
    const x_of = (/** @type {Sample} */ one) => 1 - (newest.time_ms - one.time_ms) / span_ms;
    const distance = (/** @type {Sample} */ one) => Math.abs(x_of(one) - (this.#pointed ?? 1));
    const read = samples.reduce((best, one) => (distance(one) < distance(best) ? one : best));
    const peak = Math.max(...this.#series.flatMap(({value}) => samples.map((s) => value(s) ?? 0)));
    const top = round_up(Math.max(2, peak * 1.05), this.#format === size ? 1024 : 1000);
    const label = `${this.#title}: at most ${this.#format(peak)} in ${duration(span_ms / 1000)}`;
    patch(this.element,
      el('figcaption', {}, el('h2', {}, this.#title), this.#legend(read)),
      el('div', {class: 'scale'},
        [top, top / 2, 0].map((one) => el('span', {}, this.#format(one)))),
      svg('svg',
        {class: 'area', viewBox: '0 0 1 1', preserveAspectRatio: 'none', role: 'img',
          'aria-label': label},
        svg('path', {class: 'grid', d: 'M0 0H1M0 .5H1M0 1H1'}),
        this.#series.map((one, at) =>
          svg('path', {class: `line line-${at % kLineStyles}`, d: path_of(one, x_of, top)})),
        this.#pointed !== null && svg('path', {class: 'cursor', d: `M${x_of(read)} 0V1`})),
      el('div', {class: 'times'},
        el('span', {}, clock(newest.time_ms - span_ms)),
        this.#pointed !== null && el('strong', {}, clock(read.time_ms)),
        el('span', {}, clock(newest.time_ms))));
  }

  /** @param {Sample} sample */
  #legend(sample) {
    return el('ul', {}, this.#series.map(({name, value}, at) => {
      const number = value(sample);
      return el('li', {},
        svg('svg', {viewBox: '0 0 18 4', 'aria-hidden': 'true'},
          svg('path', {class: `line line-${at % kLineStyles}`, d: 'M1 2H17'})),
        `${name} `, el('strong', {}, typeof number === 'number' ? this.#format(number) : '–'));
    }));
  }
}

/**
 * The line is interrupted where nothing is known. A value alone is a dot.
 * @type {(series: Series, x_of: (sample: Sample) => number, top: number) => string}
 */
function path_of({value}, x_of, top) {
  return past.samples.map((sample, at, all) => {
    const number = value(sample);
    if (typeof number !== 'number') return '';
    const point = `${x_of(sample).toFixed(4)} ${(1 - number / top).toFixed(4)}`;
    const goes_on = at > 0 && !sample.follows_gap && typeof value(all[at - 1]) === 'number';
    return goes_on ? `L${point}` : `M${point}h0`;
  }).join('');
}
