"""The kernel in WebAssembly computes what Python does, and its proofs hold there."""

from itertools import product

import pytest
from msgspec.structs import replace

from outcry.primitives import codec, groth16
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER, PRIME, pack_scalars, to_word, unpack_scalars
from outcry.primitives.bn254.poseidon import poseidon_many
from outcry.primitives.notes.development import development_keys
from outcry.privacy.circuit.compiled import pack_indices
from outcry.privacy.keys import ProvingKeys
from outcry.privacy.statements import STATEMENTS
from tests.page.proving.harness import PROVE, node, prover_page, scene_text
from tests.privacy.proving import CUBE, tiny_key
from tests.privacy.statements import scenes
from tests.waiting import wait_until

REFUSAL = ".catch(error => `${error.code}: ${error.message}`)"


@pytest.fixture(scope="module")
def page(browser, tmp_path_factory):
    with prover_page(browser.new_context(), tmp_path_factory.mktemp("prover")) as opened:
        yield opened


def edges(prime):
    """Numbers at the borders of digits and limbs, and those whose Montgomery forms are there."""
    borders = [*range(24, 254, 29), *range(0, 254, 29), 64, 128, 192, 253]
    plain = [prime - 1, prime // 2, *((1 << bit) - less for bit in borders for less in (0, 1))]
    return plain + [number * pow(2, -256, prime) % prime for number in plain]


def compute(page, name, size, *arguments):
    script = """([name, size, ...given]) =>
        hex(kernel().compute(name, size, ...given.map(one => one.length ? unhex(one) : one)))"""
    given = [each.hex() if isinstance(each, bytes) else each for each in arguments]
    return bytes.fromhex(page.evaluate(script, [name, size, *given])[2:])


def text_of(scene):
    return scene_text(scene.claim, scene.secrets)


def holds(proof, scene):
    return groth16.verify(development_keys().transaction, bytes.fromhex(proof[2:]), scene.claim)


def test_products_of_scalars_are_right_at_the_edges(page):
    left, right = [*edges(ORDER), ORDER, 2**254 - 1, 2 * ORDER - 1], edges(ORDER)
    pairs = list(product(range(len(left)), range(len(right))))
    matrix = map(pack_indices, [range(len(pairs) + 1), *zip(*pairs, strict=True)])
    factors = pack_scalars(right), len(right), pack_scalars(left)
    found = compute(page, "polynomial_values", 32 * len(pairs), len(pairs), *matrix, *factors)
    expected = [a * b % ORDER for a, b in product(left, right)]
    assert [each % ORDER for each in unpack_scalars(found)] == expected


@pytest.mark.parametrize("group", [G1, G2], ids=["g1", "g2"])
def test_multiples_of_points_are_right_at_the_edges(page, group):
    near = (to_word(x) + to_word(pow(x**3 + 3, (PRIME + 1) // 4, PRIME)) for x in edges(PRIME))
    some, scalars = [group.infinity, group.generator, *filter(group.on_curve, near)], edges(ORDER)
    points = b"".join(some[at % len(some)] for at in range(len(scalars)))
    arguments = points, pack_scalars(scalars), len(scalars)
    found = compute(page, f"{group.name}_products", len(points), *arguments)
    assert found == group.multiply_each(points, scalars)


def test_poseidon_is_that_of_python(page):
    script = "([words, inputs]) => hex(poseidonMany(unhex(words), inputs))"
    for inputs in range(1, 8):
        words = b"".join(map(to_word, edges(ORDER))) * inputs
        found = page.evaluate(script, [words.hex(), inputs])
        assert found[2:] == poseidon_many(words, inputs).hex()


@pytest.mark.parametrize("given", ["", "ORDER", "-1n", "1n << 256n", "...Array(8).fill(0n)"])
def test_poseidon_refuses_other_than_one_to_seven_scalars(page, given):
    assert page.evaluate(f"(async () => poseidon({given}))().catch(e => e.name)") == "RangeError"


def test_a_payment_proved_in_chromium_holds_in_python(page):
    scene = scenes.payment(kept=(0, scenes.CLEAN, 0))
    script = """async text => {
        const parts = [], onProgress = (done, total) => parts.push(done / total);
        return [hex(await proveTransaction(keys, ...scene(text), { onProgress })), parts];
    }"""
    proof, parts = page.evaluate(script, text_of(scene))
    assert holds(proof, scene)
    assert parts == sorted({0, *parts, 1})


def test_two_proofs_of_a_claim_share_no_point(page):
    """With the key of a tiny statement, which is quick."""
    script = "async file => hex(await prove(unhex(file), [27n], { x: 3n }, {}))"
    file = file_of(tiny_key()).to_bytes().hex()
    first, second = (bytes.fromhex(page.evaluate(script, file)[2:]) for _ in range(2))
    assert groth16.verify(tiny_key().verifying, first, [27])
    assert all(first[at : at + 32] != second[at : at + 32] for at in range(0, 128, 32))


@pytest.mark.process
def test_a_repayment_proved_in_node_holds_in_python(tmp_path):
    scene = scenes.loan(pledged=-5, debt=-7, slot=2, kept=(scenes.CLEAN, 0, 0))
    ProvingKeys.development().save(tmp_path / "keys")
    script = f"""import "./protocol/test/proving/globals.ts";
        const keys = fs.readFileSync(process.argv[1]);
        console.log(await ({PROVE})(process.argv[2]));"""
    assert holds(node("-e", script, tmp_path / "keys", text_of(scene)), scene)


def test_a_false_claim_is_refused_with_its_guard(page):
    told = page.evaluate(f"text => ({PROVE})(text){REFUSAL}", text_of(scenes.payment(out=11)))
    assert told == "E155: the transaction cannot be proved: it is false that the units add up"


def test_an_aborted_proof_ends_with_its_workers(page):
    script = """text => {
        const user = new AbortController(), onProgress = done => done && user.abort("enough");
        const options = { onProgress, signal: user.signal };
        return proveTransaction(keys, ...scene(text), options).catch(reason => reason);
    }"""
    assert page.evaluate(script, text_of(scenes.payment())) == "enough"
    wait_until(lambda: page.evaluate("true") and not page.workers)


def file_of(key):
    return ProvingKeys(bytes(32), {statement.name: key for statement in STATEMENTS})


@pytest.mark.parametrize("fault", ["other points", "no points", "too few", "wires out of bounds"])
def test_a_wrong_key_gives_no_proof(page, fault):
    key, targets = tiny_key(), CUBE.compile().targets
    change = {
        "other points": {"private": tiny_key(seed=b"other").private},
        "no points": {"b": b"\1" * len(key.b)},
        "too few": {"quotient": b""},
        "wires out of bounds": {"rows": key.rows.replace(targets, b"\3" * len(targets))},
    }[fault]
    script = "file => prove(unhex(file), [27n], { x: 3n }, {})" + REFUSAL
    told = page.evaluate(script, file_of(replace(key, **change)).to_bytes().hex())
    assert told.startswith("E142")


def fetch(page, verifying, *files, signed=None):
    """What the page makes of nodes that serve these files."""
    nodes = [f"{page.url}{number}" for number in range(len(files))]
    for url, file in zip(nodes, files, strict=True):
        answer = {"body": file, "status": 200 if file else 404}
        page.route(f"{url}/v1/pool/keys", lambda route, _, answer=answer: route.fulfill(**answer))
    keys = "provingKeys({ nodes }, namedKeys(...named.map(unhex)))"
    script = f"([nodes, ...named]) => (async () => hex(await {keys}).slice(2))(){REFUSAL}"
    digest = (signed or verifying).digest()
    return page.evaluate(script, [nodes, codec.encode(verifying).hex(), digest.hex()])


def test_only_the_signed_keys_are_taken_and_then_kept(page):
    keys, wrong = file_of(tiny_key()), file_of(tiny_key(seed=b"other")).to_bytes()
    assert fetch(page, keys.verifying, None, wrong).startswith("E187")
    assert fetch(page, keys.verifying, None, wrong, keys.to_bytes()) == keys.to_bytes().hex()
    assert fetch(page, keys.verifying, None) == keys.to_bytes().hex()


def test_keys_that_differ_from_the_terms_are_refused(page):
    keys = file_of(tiny_key(seed=b"other"))
    terms = replace(keys.verifying, transaction=tiny_key().verifying)
    assert fetch(page, terms, keys.to_bytes()).startswith("E141")
    assert "signed other keys" in fetch(page, keys.verifying, keys.to_bytes(), signed=terms)


def test_a_node_of_a_development_network_gives_its_keys(page, cluster):
    script = """async ([nodes, ...named]) =>
        (await provingKeys({ nodes }, namedKeys(...named.map(unhex)))).length === keys.length"""
    named = codec.encode(development_keys()).hex(), development_keys().digest().hex()
    assert page.evaluate(script, [[cluster.state.nodes[0].api], *named])
