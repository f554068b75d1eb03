# Draws the plot of `tools/demo overload`, as SVG on standard output. The files `25ms` and `off` in the present folder have
# one line for each load: offered puts a second, successful ones, and the quiet client's median in ms.
set terminal svg size 860,340 font "sans-serif,13" background "white"
set multiplot layout 1,2
set xrange [0:*]
set grid linetype 1 linecolor "#dddddd"
set key bottom right
set xlabel "offered load, in thousands of puts a second"
set style data linespoints
set style line 1 linewidth 2 pointtype 7 pointsize 0.6 linecolor "#0072b2"
set style line 2 linewidth 2 pointtype 5 pointsize 0.6 linecolor "#d55e00"

set title "successful puts, in thousands a second"
set yrange [0:*]
plot "25ms" using ($1 / 1000):($2 / 1000) linestyle 1 notitle, "off" using ($1 / 1000):($2 / 1000) linestyle 2 notitle

set title "median of a quiet client, in ms"
set yrange [0.1:*]
set logscale y
plot "25ms" using ($1 / 1000):3 linestyle 1 title "default", "off" using ($1 / 1000):3 linestyle 2 title "--queue-delay off"
unset multiplot
