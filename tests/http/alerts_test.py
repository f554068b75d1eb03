"""The files of tools/monitoring, with the real promtool and a real Prometheus on loopback."""
import json
import pathlib
import re
import signal
import subprocess
import tempfile
import unittest
import urllib.parse

import yaml
from processes import LONG, ROOT, WAIT_S, Cluster, cut_sites, free_ports, heal, wait_until
from prometheus import MONITORING, program, promtool
from support import request


def read_yaml(name):
    return yaml.safe_load((MONITORING / name).read_text())


RULES = read_yaml("alerts.yml")["groups"][0]["rules"]
RULE_TESTS = ("alerts_test.yml", "backup_alerts_test.yml")
DASHBOARD = json.loads((MONITORING / "grafana.json").read_text())


class Files(unittest.TestCase):
    def test_promtool_accepts_the_configuration_and_the_rules(self):
        for words in (("check", "config", MONITORING / "prometheus.yml"),
                      *(("test", "rules", MONITORING / name) for name in RULE_TESTS)):
            code, output = promtool(*words)
            self.assertEqual(code, 0, output)

    def test_each_alert_is_tested_firing_and_quiet(self):
        tested = {(check["alertname"], bool(check["exp_alerts"]))
                  for name in RULE_TESTS for test in read_yaml(name)["tests"] for check in test["alert_rule_test"]}
        self.assertEqual(tested, {(rule["alert"], fires) for rule in RULES for fires in (True, False)})

    def test_each_alert_has_a_severity_a_summary_and_a_section_with_a_command(self):
        sections = dict(re.findall(r"^### (Ringkv\w+)\n([^#]*)", (ROOT / "docs/monitoring.md").read_text(),
                                   re.MULTILINE))
        self.assertEqual(list(sections), [rule["alert"] for rule in RULES])
        for rule in RULES:
            self.assertIn(rule["labels"]["severity"], ("warning", "critical"))
            self.assertTrue(rule["annotations"]["summary"])
            self.assertIn("`kvctl ", sections[rule["alert"]])


class RealPrometheus(unittest.TestCase):
    def start_prometheus(self, cluster, name="prometheus.yml", files=None):
        """Uses the shipped files with other targets and intervals. Only --long keeps the rules' waiting times."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for file, text in (files or {}).items():
            (folder / file).write_text(text)
        configuration = read_yaml(name)
        configuration["global"] = {"scrape_interval": "500ms", "evaluation_interval": "500ms"}
        configuration["scrape_configs"][0]["static_configs"][0]["targets"] = [node.http for node in cluster.live()]
        # Many installations give their targets this label, and Prometheus then renames the nodes' own.
        configuration["scrape_configs"][0]["static_configs"][0]["labels"] = {"cluster": "production"}
        (folder / "prometheus.yml").write_text(yaml.safe_dump(configuration))
        rules = (MONITORING / "alerts.yml").read_text()
        (folder / "alerts.yml").write_text(rules if LONG else rules.replace("for: 1m\n", "for: 1s\n"))
        self.address = f"127.0.0.1:{free_ports(1)[0]}"
        log = self.enterContext(open(folder / "log", "wb"))
        server = subprocess.Popen([program("prometheus"), "--config.file", folder / "prometheus.yml",
                                   "--storage.tsdb.path",
                                   folder / "data", "--web.listen-address", self.address], stdout=log, stderr=log)
        self.addCleanup(server.wait, WAIT_S)
        self.addCleanup(server.kill)

        def is_ready():
            self.assertIsNone(server.poll(), (folder / "log").read_text())
            try:
                return request(self.address, "GET", "/-/ready").status == 200
            except ConnectionError:
                return False

        wait_until(is_ready, "Prometheus to start")

    def query(self, expression):
        """Returns the labels of each series that has a number."""
        answer = request(self.address, "GET", "/api/v1/query?" + urllib.parse.urlencode({"query": expression}))
        self.assertEqual(answer.status, 200, (expression, answer))
        return [series["metric"] for series in answer.json["data"]["result"] if series["value"][1] != "NaN"]

    def firing(self):
        return {(alert["alertname"], alert.get("member") or alert.get("site_name") or alert.get("instance"))
                for alert in self.query('ALERTS{alertstate="firing", alertname!="RingkvDiskLow"}')}

    def dashboard_queries(self):
        """Fills in the variables as Grafana does, with all values of each."""
        values = {"__rate_interval": "1m"}

        def filled(text):
            return re.sub(r"\$(\w+)", lambda variable: values[variable[1]], text)

        for variable in DASHBOARD["templating"]["list"]:
            if variable["type"] == "query":
                selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", filled(variable["query"])).groups()
                values[variable["name"]] = "|".join({series[label] for series in self.query(selector)})
        self.shown_cluster = values["cluster"]
        return [filled(target["expr"]) for panel in DASHBOARD["panels"] for target in panel.get("targets", [])]

    def test_it_scrapes_a_cluster_fills_the_dashboard_and_alerts_after_a_cut_and_a_kill(self):
        cluster = self.enterContext(Cluster(3, http=True))
        self.start_prometheus(cluster)
        wait_until(lambda: len(self.query("count_over_time(ringkv_ready[1m]) >= 2")) == 3, "two scrapes of each node")
        self.assertEqual(request(cluster["n1"], "PUT", "/v1/kv/k", "v").status, 200)

        queries = [expression for expression in self.dashboard_queries() if "ringkv_site_" not in expression]
        self.assertGreater(len(queries), 30)
        self.assertEqual(self.shown_cluster, cluster["n1"].identity()["cluster"])
        for expression in queries:
            wait_until(lambda: self.query(expression), f"data for {expression}")
        for name in {name for rule in RULES for name in re.findall(r"\b(?:ringkv|process)_\w+", rule["expr"])}:
            self.assertEqual(bool(self.query(name)), not name.startswith("ringkv_site_"), f"an alert uses {name}")
        self.assertEqual(self.firing(), set())

        cluster["n1"].kvctl("fault", "drop", "n1", "n2")
        expected = {("RingkvLinkCut", "n1"), ("RingkvLinkCut", "n2")}
        wait_until(lambda: self.firing() == expected, f"{expected} to fire", 60 + WAIT_S)
        heal(cluster["n1"])

        cluster["n3"].end(signal.SIGKILL)
        expected = {("RingkvMemberDown", "n3"), ("RingkvNodeDown", cluster["n3"].http)}
        wait_until(lambda: self.firing() == expected, f"{expected} to fire", 60 + WAIT_S)

    @unittest.skipUnless(LONG, "only with --long")
    def test_it_fills_the_row_of_sites_and_alerts_when_they_are_cut_apart(self):
        cluster = self.enterContext(Cluster(2, flags=("--partitions", "16"), http=True, sites=2))
        self.start_prometheus(cluster)
        wait_until(lambda: len(self.query("ringkv_ready")) == 2, "a scrape of each node")
        queries = [expression for expression in self.dashboard_queries() if "ringkv_site_" in expression]
        self.assertEqual(len(queries), 3)
        for expression in queries + ["ringkv_site_members"]:
            wait_until(lambda: self.query(expression), f"data for {expression}")
        self.assertEqual(self.firing(), set())
        cut_sites(cluster)
        expected = {("RingkvSiteUnreachable", "s1"), ("RingkvSiteUnreachable", "s2")}
        wait_until(lambda: self.firing() >= expected, f"{expected} to fire", 60 + WAIT_S)

    def test_it_scrapes_over_tls_with_a_monitor_token(self):
        cluster = self.enterContext(Cluster(1, flags=("--replicas", "1", "--tls-lifetime", "24h"), http=True, tls=True))
        node = cluster["n1"]
        files = {"ringkv-ca.pem": node.kvctl("tls", "ca").stdout.decode(),
                 "ringkv.token": node.kvctl("token", "create", "prometheus", "--role", "monitor").stdout.decode()}
        self.start_prometheus(cluster, "prometheus-tls.yml", files)
        wait_until(lambda: self.query("ringkv_certificate_lifetime_seconds == 86400"), "a scrape")
        (expiring,) = [rule["expr"] for rule in RULES if rule["alert"] == "RingkvCertificateExpiring"]
        self.assertEqual(self.query(expiring), [])
        overdue = self.query(expiring.replace("time()", "(time() + 19 * 3600)"))
        self.assertEqual([(series["instance"], series["kind"]) for series in overdue], [(node.http, "node")])


if __name__ == "__main__":
    unittest.main()
