// The charts of requests, errors and latency. Pointing at a chart shows the figures of that moment in all three.

import { html, svg, update } from "./dom.js";
import { UNKNOWN, duration, latency, listed, rate } from "./format.js";
import { note } from "./widgets.js";

/** @import {History, Sample} from "./documents.js" */
/** @typedef {{name: string, classes: string, value: (sample: Sample) => number?}} Series */
/** @typedef {{series: Series[], text: (value: number) => string, topMin: number, link?: [string, string]}} Chart */

const MINUTE_MS = 60000;
// The plots' coordinates run from 0 to this on both axes, and are stretched to fit.
const SIZE = 1000;

/** @type {Chart[]} */
const CHARTS = [
  { series: [{ name: "Requests/s", classes: "c0", value: (sample) => sample.requests_per_s }], text: rate, topMin: 1 },
  {
    series: [{ name: "Errors/s", classes: "c7", value: (sample) => sample.errors_per_s }],
    text: rate,
    topMin: 1,
    link: ["#/slow?failed=true", "Failed requests"],
  },
  {
    series: [
      { name: "Latency p50", classes: "c1", value: (sample) => sample.p50_us },
      { name: "p99", classes: "c5 dashed", value: (sample) => sample.p99_us },
    ],
    text: latency,
    topMin: 1000,
  },
];

/**
 * The top of an axis: a round number that is at least `value`.
 * @param {number} value
 */
function roundedUp(value) {
  const unit = 10 ** Math.floor(Math.log10(value));
  return unit * ([1, 2, 3, 4, 6, 8].find((step) => step * unit >= value) ?? 10);
}

export class RatesPanel {
  #charts;
  #caption;
  #scope;
  /** @type {History?} */
  #history = null;
  /** @type {number?} where the pointer is on the time axis, from 0 to SIZE */
  #pointer = null;
  #endMs = 0;
  #spanMs = MINUTE_MS;

  /**
   * @param {Element} charts
   * @param {Element} caption
   * @param {string} scope what the charts cover, for the caption
   */
  constructor(charts, caption, scope) {
    this.#scope = scope;
    this.#charts = charts;
    this.#caption = caption;
    /** @param {Event} event */
    const follow = (event) => {
      if (!(event instanceof PointerEvent)) return;
      const box = event.target instanceof Element && event.target.closest(".plot")?.getBoundingClientRect();
      this.#pointer = box ? (SIZE * (event.clientX - box.x)) / box.width : null;
      this.#draw();
    };
    charts.addEventListener("pointermove", follow);
    charts.addEventListener("pointerleave", follow);
  }

  /** @param {History?} history */
  show(history) {
    this.#history = history;
    const times = history?.samples.map((sample) => sample.time_ms) ?? [];
    this.#endMs = times.at(-1) ?? 0;
    // A cluster that has just started would otherwise have nearly empty charts.
    this.#spanMs = Math.max(1, Math.ceil((this.#endMs - (times[0] ?? 0)) / MINUTE_MS)) * MINUTE_MS;
    this.#draw();
  }

  /** @param {Sample} sample */
  #xOf(sample) {
    return Math.round(SIZE * (1 - (this.#endMs - sample.time_ms) / this.#spanMs));
  }

  #draw() {
    const history = this.#history;
    if (history === null) {
      update(this.#caption);
      update(this.#charts, note("The node did not send its history."));
      return;
    }
    const pointer = this.#pointer;
    const pointed = pointer === null ? undefined : history.samples.find((sample) => this.#xOf(sample) >= pointer);
    const scope = history.unreachable.length > 0 ? `Without ${listed(history.unreachable)}` : this.#scope;
    update(
      this.#caption,
      scope,
      pointed ? `, at ${new Date(pointed.time_ms).toLocaleTimeString()}` : `, in steps of ${history.interval_s} s`,
    );
    update(this.#charts, ...CHARTS.map((chart) => this.#figure(chart, history, pointed)));
  }

  /**
   * @param {Chart} chart
   * @param {History} history
   * @param {Sample | undefined} pointed
   */
  #figure({ series, text, topMin, link }, history, pointed) {
    const shown = pointed ?? history.samples.at(-1);
    const peak = Math.max(0, ...series.flatMap(({ value }) => history.samples.map((sample) => value(sample) ?? 0)));
    const top = roundedUp(Math.max(peak, topMin));
    const captions = series.map(({ name, classes, value }) => {
      const known = shown ? value(shown) : null;
      return html(
        "span",
        {},
        html("span", `stroke ${classes}`),
        name,
        html("strong", {}, known === null ? UNKNOWN : text(known)),
      );
    });
    return html(
      "figure",
      "chart",
      html("figcaption", {}, ...captions, link && html("a", { href: link[0] }, link[1])),
      html("div", "axis number", text(top)),
      html(
        "div",
        "plot",
        svg(
          "svg",
          {
            viewBox: `0 0 ${SIZE} ${SIZE}`,
            preserveAspectRatio: "none",
            role: "img",
            "aria-label": `Peak: ${text(peak)}`,
          },
          svg("path", { class: "rules", d: [0, SIZE / 2, SIZE].map((y) => `M0 ${y}H${SIZE}`).join("") }),
          ...series.flatMap((one, i) => this.#paths(one, history, top, i === 0)),
          pointed && svg("path", { class: "cursor", d: `M${this.#xOf(pointed)} 0V${SIZE}` }),
        ),
      ),
      html("div", "axis spread", html("span", {}, `${duration(this.#spanMs / 1000)} ago`), html("span", {}, "now")),
    );
  }

  /**
   * The line breaks where a value or a sample is missing.
   * @param {Series} series
   * @param {History} history
   * @param {number} top
   * @param {boolean} isFilled
   */
  #paths({ classes, value }, { samples, interval_s: interval }, top, isFilled) {
    /** @type {[number, number][][]} */
    const runs = [];
    let previousMs = -Infinity;
    for (const sample of samples) {
      const known = value(sample);
      if (known === null) continue;
      if (sample.time_ms - previousMs > 1500 * interval) runs.push([]);
      runs[runs.length - 1].push([this.#xOf(sample), Math.round(SIZE * (1 - known / top))]);
      previousMs = sample.time_ms;
    }
    return [
      isFilled &&
        svg("path", {
          class: `area ${classes}`,
          d: runs.map((run) => `M${run[0][0]} ${SIZE}L${run.join(" ")}V${SIZE}Z`).join(""),
        }),
      svg("path", { class: `line ${classes}`, d: runs.map((run) => `M${run[0]}L${run.join(" ")}`).join("") }),
    ];
  }
}
