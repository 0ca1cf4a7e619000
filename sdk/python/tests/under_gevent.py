"""Tests that need gevent, which the system's Python may lack: python3 -m unittest tests.under_gevent"""

import subprocess
import sys

from tests import ROOT
from tests.harness import TIMEOUT, BusTest


class GeventTest(BusTest):
    def test_blocking_bus_works_under_gevent(self) -> None:
        printed = subprocess.check_output([sys.executable, ROOT / "tests/green_server.py"], text=True, timeout=TIMEOUT)
        self.assertEqual(printed.split(), ["ABCDE", "CHILD", "PARENT"])
