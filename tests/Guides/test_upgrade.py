"""The format level after an upgrade. Drivers/python/test_upgrading.py replaces the programs themselves, starting from the last release."""

import pytest
import shop
from machines import start
from shop import ORDERS

pytestmark = pytest.mark.long

HELD = {"FormatLevel": {"Hold": True, "RaiseAfter": "1s"}}


@pytest.mark.follows("guide/upgrade.md")
def test_raising_a_level_that_is_held(site, page):
    one, *others = site.cluster(3, **HELD)
    shop.create(one)
    page.says("the level stays while any member runs with `FormatLevel:Hold=true`")
    assert "level 12" in one.type("coterie format")

    one.type(page.step("format raise"))
    assert "level 12" not in one.type(page.step("coterie format"))
    page.says("Stored data stays as it is when the level rises")
    assert shop.ids_of_sole_survivor(one, others) == ORDERS


@pytest.mark.follows("guide/upgrade.md", "How the level rises")
def test_raising_the_level_without_an_absent_member(site, page):
    one, two, three = site.cluster(3, **HELD)
    shop.create(one)
    shop.lose([one, two], three)
    command = page.step("format raise")
    one.type(command, status=1)

    page.says("With `--without-absent` it does not wait for members that are down.")
    one.type(f"{command} --without-absent")
    start(three)
    shop.settle(three, 3)
    assert "level 12" not in three.type("coterie format")
    assert shop.ids_of_sole_survivor(three, [one, two]) == ORDERS


@pytest.mark.follows("guide/upgrade/format-levels.md")
def test_seeing_the_level_of_a_new_cluster(site, page):
    [one] = site.cluster(1)
    page.says("the newest level, at which a new cluster starts")
    page.says("Level 13 came with 0.14.0")
    assert "level 13" in one.type(page.step("coterie format"))
