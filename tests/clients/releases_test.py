"""The programs in releases/ were written for the previous release. They must compile and run with today's clients."""
import pathlib
import unittest

from projects import CLIENTS, HERE, output_of, program_of, project_of
from processes import NODE_MODULES, Cluster

RELEASES = sorted(path.name for path in (HERE / "releases").iterdir() if path.is_dir())


def compiled(release: str, client: str) -> list[str | pathlib.Path]:
    """Returns the command that runs the release's program."""
    folder, name = HERE / "releases" / release, "release" + release.replace(".", "")
    if client == "go":
        return program_of(client, name, (folder / "program.go").read_text())
    file = project_of(client) / f"{name}.ts"
    file.write_text((folder / "program.ts").read_text())
    output_of(NODE_MODULES / ".bin/tsc", "--strict", "--module", "nodenext",
              "--target", "es2022", "--lib", "es2022", "--skipLibCheck", "--typeRoots", NODE_MODULES / "@types",
              "--types", "node", file, cwd=file.parent)
    return ["node", file.with_suffix(".js")]


class Releases(unittest.TestCase):
    def run_programs(self, client: str) -> None:
        self.assertTrue(RELEASES)
        for release in RELEASES:
            cluster = Cluster(1, ("--partitions", "16", "--replicas", "1"), spare=0, http=True, tls=True)
            with self.subTest(release), cluster:
                variables = {"RINGKV_URL": cluster["n1"].url, "RINGKV_CREDENTIALS": str(cluster.credentials)}
                self.assertEqual(output_of(*compiled(release, client), **variables), "done\n")

    @unittest.skipUnless("typescript" in CLIENTS, "RINGKV_CLIENTS leaves it out")
    def test_the_typescript_programs_of_each_release_work(self) -> None:
        self.run_programs("typescript")

    @unittest.skipUnless("go" in CLIENTS, "RINGKV_CLIENTS leaves it out")
    def test_the_go_programs_of_each_release_work(self) -> None:
        self.run_programs("go")


if __name__ == "__main__":
    unittest.main()
