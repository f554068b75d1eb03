# Draws the plot of `tools/demo overload`, as SVG on standard output. The files `25ms` and `off` in the present folder have
# one line for each load: kvbench's target rate, successful ones, and the quiet client's median in ms.
set terminal svg size 860,340 font "sans-serif,13" background "white"
set multiplot layout 1,2
set xrange [0:*]
set grid linetype 1 linecolor "#dddddd"
set key bottom right
set xlabel "kvbench's target rate, in thousands of puts a second"
set style data linespoints
set style line 1 linewidth 2 pointtype 7 pointsize 0.6 linecolor "#0072b2"
set style line 2 linewidth 2 pointtype 5 pointsize 0.6 linecolor "#d55e00"

set title "successful puts, in thousands a second"
set yrange [0:*]
plot "25ms" using ($1 / 1000):($2 / 1000) linestyle 1 notitle, "off" using ($1 / 1000):($2 / 1000) linestyle 2 notitle

set title "median of a quiet client, in ms"
set yrange [0.1:*]
set logscale y
# A median near the HTTP port's timeout of 5 s is not a latency, so it gets a cross and no line.
answered(ms) = ms < 4900 ? ms : NaN
timed_out(ms) = ms < 4900 ? NaN : ms
set label "crosses: the client timed out" at graph 0.6, graph 0.85 center textcolor rgb "#d55e00"
plot "25ms" using ($1 / 1000):(answered($3)) linestyle 1 title "default", \
     "off" using ($1 / 1000):(answered($3)) linestyle 2 title "--queue-delay off", \
     "25ms" using ($1 / 1000):(timed_out($3)) with points pointtype 2 linecolor "#0072b2" notitle, \
     "off" using ($1 / 1000):(timed_out($3)) with points pointtype 2 linecolor "#d55e00" notitle
unset multiplot
