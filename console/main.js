// Learns what the token allows, and then starts the router with those pages.

import { getOrNull } from "./api.js";
import { BucketsPage } from "./buckets.js";
import { hasEarlierRoles, loadCaller, mayMonitor, mayReadSomeBucket } from "./caller.js";
import { ClusterPage } from "./cluster.js";
import { DataPage } from "./data.js";
import { byId } from "./dom.js";
import { showOutdated, showSource } from "./headline.js";
import { setUpLogin } from "./login.js";
import { NodePage } from "./node.js";
import { Poller } from "./poller.js";
import { Router } from "./router.js";
import { SlowPage } from "./slow.js";

/** @import {Route} from "./router.js" */

/** @returns {Route[]} */
const routes = () => [
  {
    path: /^\/$/,
    title: "Cluster",
    link: "#/",
    isAllowed: mayMonitor,
    root: byId("cluster-page"),
    create: () => new ClusterPage(),
  },
  {
    path: /^\/data$/,
    title: "Data",
    link: "#/data",
    isAllowed: mayReadSomeBucket,
    root: byId("data-page"),
    create: () => new DataPage(byId("data-page")),
  },
  {
    path: /^\/buckets$/,
    title: "Buckets",
    link: "#/buckets",
    isAllowed: mayMonitor,
    root: byId("buckets-page"),
    create: () => new BucketsPage(byId("buckets-page")),
  },
  {
    path: /^\/slow$/,
    title: "Slow",
    link: "#/slow",
    isAllowed: mayMonitor,
    root: byId("slow-page"),
    create: () => new SlowPage(byId("slow-page")),
  },
  {
    path: /^\/node\/(?<name>[\w.-]+)$/,
    title: "Node",
    isAllowed: mayMonitor,
    root: byId("node-page"),
    create: () => new NodePage(byId("node-page")),
  },
];

// This request goes alone, so that a missing token is refused and audited only once.
/** @type {Poller<void>} */
const start = new Poller({
  fetch: loadCaller,
  onAnswer: () => {
    start.stop();
    hideFailure();
    byId("freshness").replaceChildren();
    new Router(routes());
    // The Cluster page fills the top bar from its own requests.
    if (mayMonitor() && byId("cluster-page").hidden)
      void getOrNull("status").then((status) => status && showSource(status));
  },
  onFailure: (error) => {
    byId("cluster-page").hidden = false;
    showOutdated(error.message, null);
  },
});

function hideFailure() {
  byId("cluster-page").hidden = true;
  document.body.classList.remove("stale");
}

document.addEventListener("loginrequired", () => {
  start.stop();
  hideFailure();
});
setUpLogin(hasEarlierRoles);
start.start();
