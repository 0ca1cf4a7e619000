"""Prints a CycloneDX file with the programs of which Maven knows nothing: nats-server in the jar, and Java in the bundles.

Arguments: the file that Maven wrote, and the home of each JDK from which bundles are made.
Standard input: the output of `unibus version --verbose --json`.
"""

import json
import re
import sys
from pathlib import Path
from typing import Any

Component = dict[str, Any]


def main() -> None:
    sbom = json.loads(Path(sys.argv[1]).read_bytes())
    programs = [*map(_nats_server, json.load(sys.stdin)["bundled"]), *(_java(Path(jdk)) for jdk in sys.argv[2:])]
    node = sbom["metadata"]["component"]["bom-ref"]
    needs = next(entry["dependsOn"] for entry in sbom["dependencies"] if entry["ref"] == node)
    needs.extend(program["bom-ref"] for program in programs)
    sbom["components"].extend(programs)
    print(json.dumps(sbom, indent=2))


def _nats_server(server: dict[str, str]) -> Component:
    return {
        "type": "application",
        "bom-ref": f"nats-server-{server['sha256']}",
        "name": "nats-server",
        "version": server["nats_server"],
        "purl": f"pkg:golang/github.com/nats-io/nats-server/v2@v{server['nats_server']}",
        "hashes": [{"alg": "SHA-256", "content": server["sha256"]}],
        "licenses": [{"license": {"id": "Apache-2.0"}}],
    }


def _java(jdk: Path) -> Component:
    release = dict(re.findall(r'^(\w+)="(.*)"$', (jdk / "release").read_text(encoding="utf-8"), re.MULTILINE))
    version, system = release["JAVA_VERSION"], f"{release['OS_NAME']}-{release['OS_ARCH']}".lower()
    return {
        "type": "application",
        "bom-ref": f"openjdk-{system}",
        "publisher": release.get("IMPLEMENTOR", "unknown"),
        "name": "openjdk",
        "version": release.get("JAVA_RUNTIME_VERSION", version),
        "description": f"The Java runtime of the bundles for {system}. The other packages use the Java of their host.",
        "cpe": f"cpe:2.3:a:oracle:openjdk:{version}:*:*:*:*:*:*:*",  # advisories list the builds of all vendors under this name
        "purl": f"pkg:generic/openjdk@{version}",
        "licenses": [{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}],
    }


if __name__ == "__main__":
    main()
