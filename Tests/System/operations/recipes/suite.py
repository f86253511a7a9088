"""Follows the recipes of troubleshooting.md, from the real failure to a working cluster that has its earlier keys.

The tests take their messages from the page. `rows.py` lists the rows that no test of this part follows.
"""

import importlib

from page import RECIPES

# The tests of `lookups` come last: they enter a private network, in which this process then stays.
for module in ["rows", "starting", "damaged", "alarms", "serving", "clients", "lookups"]:
    importlib.import_module(module)

globals().update(RECIPES)
