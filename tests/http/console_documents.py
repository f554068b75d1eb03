"""Made-up answers of a healthy cluster, for sizes and states that a test cannot produce quickly with real nodes."""
import random


def healthy_cluster(size, partitions, racks=3):
    names = [f"n{number}" for number in range(1, size + 1)]
    members = [{"name": name, "state": "up", "rack": f"r{i % racks}", "share": 1 / size, "keys": 3000 * (i + 1),
                "bytes": 1 << 30, "hints": 0, "lag_s": 0, "skew_s": 0, "incomplete_partitions": 0, "down_seconds": None,
                "version": "0.1.0", "stale": False} for i, name in enumerate(names)]
    health = {"healthy": True, "node": "n1", "summary": "", "reasons": [], "warnings": [], "unavailable_partitions": []}
    pairs = [{"from": one, "to": other, "lag_s": 0, "compared_s": 1, "behind": 0, "problem": None}
             for one in names for other in names if one != other]
    samples = [{"time_ms": 1_800_000_000_000 + 5000 * i, "requests_per_s": 1000 + i, "errors_per_s": 0,
                "p50_us": 250, "p99_us": 1500} for i in range(180)]
    return {
        "status": {"epoch": 7, "lineage": 1, "cluster_id": "00000000000000c1", "members": members, "stage": "none",
                   "steps": [], "waiting": [], "health": health},
        "ring": {"epoch": 7, "replicas": 3, "partitions": partitions,
                 "owners": random.Random(1).choices(names, k=partitions)},
        "buckets": [{"name": ""}],
        "lag": {"pairs": pairs, "unreachable": []},
        "hints": {"hints": 0, "bytes": 0, "peers": [], "unreachable": []},
        "transfers": {"members": [], "unreachable": []},
        "tasks": {"members": [], "unknown": [], "unreachable": []},
        "hot": {"keys": [], "requests": 0, "seconds": 12, "unreachable": []},
        "history": {"interval_s": 5, "samples": samples, "members": [], "unreachable": []},
    }


def lose_rack(documents, rack):
    """Marks the rack's members as down for 40 s, and lets every other member hold hints for them."""
    members = documents["status"]["members"]
    down = [member["name"] for member in members if member["rack"] == rack]
    for member in members:
        if member["name"] in down:
            member.update(state="down", stale=True, down_seconds=40, hints=None, lag_s=40, skew_s=None)
    pairs = [{**pair, "problem": "can't be reached" if pair["from"] in down else None}
             for pair in documents["lag"]["pairs"] if pair["to"] not in down]
    documents["lag"] = {"pairs": pairs, "unreachable": down}
    peers = [{"for": name, "held_by": member["name"], "hints": 2, "bytes": 1024, "waiting_s": 40}
             for name in down for member in members if member["name"] not in down]
    documents["hints"] = {"hints": 2 * len(peers), "bytes": 1024 * len(peers), "peers": peers, "unreachable": down}


def split_into_sites(documents, names):
    """Deals the members out to sites in turn. The first site is the oldest, and the page's node is in it."""
    members, ring = documents["status"]["members"], documents["ring"]
    documents["status"]["sites"], ring["sites"] = [], []
    for i, name in enumerate(names):
        own = members[i::len(names)]
        for member in own:
            member.update(site=name, host=member["name"])
        documents["status"]["sites"].append({"name": name, "state": "serving", "own": i == 0, "replicas": 3,
                                             "nodes": len(own), "nodes_up": len(own), "lag_s": 0,
                                             "round_trip_s": 0.15 if i else None})
        owners = [own[partition % len(own)]["name"] for partition in range(ring["partitions"])]
        ring["sites"].append({"name": name, "replicas": 3, "owners": owners})
    ring.update(replicas=3 * len(names), owners=ring["sites"][0]["owners"])
