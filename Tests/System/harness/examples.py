"""The examples of the manual, for scripts that run them."""

import re
from pathlib import Path

from .programs import ROOT


def example(page, language, containing):
    """The code block of this language that contains the text."""
    with open(page, encoding="utf-8") as file:
        blocks = re.findall(rf"^```{language}\n(.*?)^```$", file.read(), re.DOTALL | re.MULTILINE)
    return next(block for block in blocks if containing in block)


def task_page(name: str) -> Path:
    """The file of a task of the manual, in whichever folder it is."""
    (page,) = ROOT.glob(f"Sources/Manual/tasks/*/{name}")
    return page
