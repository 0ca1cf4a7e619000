"""``python -m unibus work TARGET``, which is ``unibus work`` in this interpreter."""

import sys

from .tasks._command import main

if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
