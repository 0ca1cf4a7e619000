"""The outside world: mail, bank, warehouse, carrier, search and the customers' webhooks."""

import json
import os
import urllib.request


def post(path: str, key: str, **fields: object) -> None:
    """Sends a request, whose receiver ignores a repeat of the same idempotency key. Without SHOP_PROVIDERS, it only prints."""
    if "SHOP_PROVIDERS" not in os.environ:
        print(path, fields, flush=True)
        return
    headers = {"Content-Type": "application/json", "Idempotency-Key": f"{path}/{key}"}
    request = urllib.request.Request(f"{os.environ['SHOP_PROVIDERS']}/{path}", json.dumps(fields).encode(), headers)
    urllib.request.urlopen(request, timeout=60).close()
