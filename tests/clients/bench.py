"""Prints each client's calls a second beside those of plain HTTP requests from the same language.

It starts one node, so that the clients' own cost shows. Each caller has one key with 100 bytes. A figure is the median
of several rounds, in which the two ways take turns. ringkv.aio uses the client protocol, not HTTP.
"""
import argparse
import statistics

from projects import CLIENTS, output_of, program_in
from processes import Node


def rates(node, client, method, callers, seconds):
    """Returns the client's rate and the plain one. A program in rates/ warms up for as long as it measures."""
    return [float(output_of(*program_in(client, "rates", "rate"), way, method, str(callers), str(seconds),
                            RINGKV_URL=node.url, RINGKV_NODE=node.address)) for way in ("client", "plain")]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--callers", type=int, default=32, help="the calls in flight")
    parser.add_argument("--seconds", type=float, default=1, help="the length of one measurement")
    parser.add_argument("--rounds", type=int, default=3, help="the measurements for each figure")
    flags = parser.parse_args()
    print("| client | call | calls/s | plain HTTP | ratio |\n|---|---|---|---|---|")
    with Node(http=True) as node:
        for client in CLIENTS:
            for method in ("PUT", "GET"):
                rounds = [rates(node, client, method, flags.callers, flags.seconds) for _ in range(flags.rounds)]
                ours, plain = map(statistics.median, zip(*rounds))
                print(f"| {client} | {method.lower()} | {ours:,.0f} | {plain:,.0f} | {ours / plain:.2f} |", flush=True)


if __name__ == "__main__":
    main()
