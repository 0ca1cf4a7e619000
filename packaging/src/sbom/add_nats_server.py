"""Prints a CycloneDX file with the nats-server binaries of the jar, of which Maven knows nothing.

Argument: the file that Maven wrote. Standard input: the output of `unibus version --verbose --json`.
"""

import json
import sys
from pathlib import Path

sbom = json.loads(Path(sys.argv[1]).read_bytes())
node = sbom["metadata"]["component"]["bom-ref"]
needs = next(entry["dependsOn"] for entry in sbom["dependencies"] if entry["ref"] == node)
for server in json.load(sys.stdin)["bundled"]:
    reference = f"nats-server-{server['sha256']}"
    needs.append(reference)
    sbom["components"].append(
        {
            "type": "application",
            "bom-ref": reference,
            "name": "nats-server",
            "version": server["nats_server"],
            "purl": f"pkg:golang/github.com/nats-io/nats-server/v2@v{server['nats_server']}",
            "hashes": [{"alg": "SHA-256", "content": server["sha256"]}],
            "licenses": [{"license": {"id": "Apache-2.0"}}],
        }
    )
print(json.dumps(sbom, indent=2))
