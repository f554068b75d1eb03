"""Draws a run as SVG: the faults, the outcomes of the requests, and their latency, above one time axis."""
import math
from xml.sax.saxutils import escape

from history import Sample
from schedule import Episode

WIDTH, LEFT, RIGHT = 900, 90, 20
LANE, PANEL, GAP = 16, 120, 44
COLUMNS_MAX = 200
INK, GRID, FAULT = "#24292f", "#d8dee4", "#6e7781"
OUTCOMES = {"ok": "#0072b2", "refused": "#e69f00", "unknown": "#cc3311"}
QUANTILES = {"p50": (0.5, "#0072b2"), "p99": (0.99, "#aa3377")}
DECADES = ("0.1 ms", "1 ms", "10 ms", "100 ms", "1 s", "10 s")


class Timeline:
    def __init__(self, seconds: float) -> None:
        self._column_s = math.ceil(seconds / COLUMNS_MAX)
        self._columns = math.floor(seconds / self._column_s) + 1
        self._parts: list[str] = []
        self._top = 28  # of what is drawn next

    def to_svg(self, title: str, episodes: list[Episode], samples: list[Sample]) -> str:
        columns: list[list[Sample]] = [[] for _ in range(self._columns)]
        for sample in samples:
            columns[int(sample.begun / self._column_s)].append(sample)
        self._text(10, 20, title, 'font-size="14" font-weight="bold"')
        self._draw_faults(episodes)
        self._draw_outcomes(columns)
        self._draw_latency(columns)
        self._draw_time_axis()
        return (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {self._top}" font-family="sans-serif" '
                f'font-size="12" fill="{INK}" role="img">\n<title>{escape(title)}</title>\n'
                '<rect width="100%" height="100%" fill="#fff"/>\n' + "\n".join(self._parts) + "\n</svg>\n")

    def _x(self, seconds: float) -> float:
        return LEFT + (WIDTH - LEFT - RIGHT) * seconds / (self._columns * self._column_s)

    def _text(self, x: float, y: float, text: str, attributes: str = "") -> None:
        self._parts.append(f'<text x="{x:.1f}" y="{y:.1f}" {attributes}>{escape(text)}</text>')

    def _box(self, x: float, y: float, width: float, height: float, colour: str, tip: str = "") -> None:
        self._parts.append(f'<rect x="{x:.1f}" y="{y:.1f}" width="{width:.1f}" height="{height:.1f}" fill="{colour}"'
                           + (f"><title>{escape(tip)}</title></rect>" if tip else "/>"))

    def _rule(self, y: float, label: str) -> None:
        self._box(LEFT, y, WIDTH - LEFT - RIGHT, 1, GRID)
        self._text(LEFT - 8, y + 4, label, 'text-anchor="end"')

    def _heading(self, text: str, legend: dict[str, str]) -> None:
        self._top += GAP
        self._text(LEFT, self._top - 12, text, 'font-weight="bold"')
        for place, (name, colour) in enumerate(legend.items(), start=-len(legend)):
            self._box(WIDTH - RIGHT + 80 * place, self._top - 22, 10, 10, colour)
            self._text(WIDTH - RIGHT + 80 * place + 14, self._top - 12, name)

    def _draw_faults(self, episodes: list[Episode]) -> None:
        self._heading("Faults", {})
        for fault in sorted({episode.fault for episode in episodes}):
            self._rule(self._top + LANE / 2, fault)
            for episode in (episode for episode in episodes if episode.fault == fault):
                left = self._x(episode.begun)
                self._box(left, self._top + 2, self._x(episode.ended) - left, LANE - 4, FAULT, episode.details)
            self._top += LANE

    def _draw_outcomes(self, columns: list[list[Sample]]) -> None:
        self._heading("Requests a second", OUTCOMES)
        highest = 100 * (max(map(len, columns)) // (100 * self._column_s) + 1)
        for share in (0, 0.5, 1):
            self._rule(self._top + PANEL * (1 - share), f"{highest * share:.0f}")
        for number, samples in enumerate(columns):
            y = float(self._top + PANEL)
            for outcome, colour in OUTCOMES.items():
                height = PANEL * sum(sample.outcome == outcome for sample in samples) / self._column_s / highest
                y -= height
                if height > 0:
                    self._box(self._x(number * self._column_s), y, 0.85 * (self._x(self._column_s) - LEFT), height,
                              colour)
        self._top += PANEL

    def _draw_latency(self, columns: list[list[Sample]]) -> None:
        self._heading("Latency of all requests", {name: colour for name, (_, colour) in QUANTILES.items()})

        def y_of(seconds: float) -> float:
            return self._top + PANEL * (1 - math.log10(min(max(seconds, 1e-4), 10) / 1e-4) / (len(DECADES) - 1))

        for power, label in enumerate(DECADES):
            self._rule(y_of(1e-4 * 10 ** power), label)
        times = [sorted(sample.seconds for sample in samples) for samples in columns]
        for quantile, colour in QUANTILES.values():
            points = " ".join(f"{self._x((i + 0.5) * self._column_s):.1f},{y_of(each[int(quantile * len(each))]):.1f}"
                              for i, each in enumerate(times) if each)
            self._parts.append(f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="1.5"/>')
        self._top += PANEL

    def _draw_time_axis(self) -> None:
        seconds = self._columns * self._column_s
        step = 10 * math.ceil(seconds / 100)
        for tick in range(0, seconds, step):
            self._text(self._x(tick), self._top + 18, f"{tick} s", 'text-anchor="middle"')
        self._top += 30
