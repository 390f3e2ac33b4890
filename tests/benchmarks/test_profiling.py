"""What a profile makes of the stacks that were sampled."""

from collections import Counter
from xml.etree import ElementTree

from benchmarks.profiling import OTHER, read_stacks, stage_of
from benchmarks.support.flames import draw

RUN = "run (trio/_core/_run.py:2532)"
VERIFY = "verify (outcry/primitives/ed25519.py:68)"
SCREEN = "screen (outcry/exchange/admission.py:134)"
SAMPLES = f"""{RUN};{SCREEN};{VERIFY} 3
{RUN};{SCREEN} 1
{RUN};WorkerThread._work (trio/_core/_thread_cache.py:211) 90
"""


def test_a_sample_belongs_to_the_innermost_stage():
    assert stage_of((RUN, SCREEN, VERIFY, "f (nacl/bindings/crypto_sign.py:103)")) == "signatures"
    assert stage_of((RUN, SCREEN)) == "admission"
    assert stage_of((RUN,)) == OTHER


def test_threads_that_wait_do_not_count():
    assert read_stacks(SAMPLES) == {(RUN, SCREEN, VERIFY): 3, (RUN, SCREEN): 1}


def test_a_flame_graph_names_each_function_with_its_share():
    picture = ElementTree.fromstring(draw(read_stacks(SAMPLES)))
    titles = [title.text for title in picture.iter("{http://www.w3.org/2000/svg}title")]
    assert titles == ["all: 100.0%", f"{RUN}: 100.0%", f"{SCREEN}: 100.0%", f"{VERIFY}: 75.0%"]


def test_nothing_sampled_is_an_empty_picture():
    assert "all: 0.0%" in draw(Counter())


def test_a_stack_begins_with_the_program_of_its_own_process():
    node = 'process 7:"python -m outcry.node config.toml"'
    worker = 'process 9:"python -m outcry.node.orders.admission.worker"'
    stacks = read_stacks(f"{node};{RUN} 2\n{node};{worker};{VERIFY} 1\n{node} 5\n")
    assert stacks == {("outcry.node", RUN): 2, ("outcry.node.orders.admission.worker", VERIFY): 1}
