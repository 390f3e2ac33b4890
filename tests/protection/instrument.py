"""Writes bytecode for the product with a probe in each branch, and with seeded mutants in it.

Python loads that bytecode in place of the sources in every process, which costs far less time than
a tracer would. Sources stay as they are, and modules that mypyc has compiled are measured only in
the tests' own process.
"""

import ast
import copy
import importlib.util
import marshal
import re
import struct
from collections import Counter
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PACKAGES = ("chat", "consensus", "devnet", "node", "outcry", "p2p", "storage")
PICKLED = "devnet/lab/simulation/dask_cluster.py"  # Dask would copy its flags to other machines
# The code that moves money, signs, or agrees.
CRITICAL = re.compile(
    r"consensus/|node/(accounting|agreement|execution|orders|settlement|signing)/"
    r"|outcry/(client|exchange|privacy|settlement)/"
    r"|outcry/features/\w+/(client|holder|operator|rules|settlement)\b"
)
PROLOGUE = "from tests.protection.flags import chosen as __chosen__, reached as __reached__"
NEIGHBOURS = {
    ast.Lt: ast.LtE,
    ast.LtE: ast.Lt,
    ast.Gt: ast.GtE,
    ast.GtE: ast.Gt,
    ast.Eq: ast.NotEq,
    ast.NotEq: ast.Eq,
    ast.In: ast.NotIn,
    ast.NotIn: ast.In,
    ast.Add: ast.Sub,
    ast.Sub: ast.Add,
    ast.Mult: ast.FloorDiv,
    ast.FloorDiv: ast.Mult,
    ast.And: ast.Or,
    ast.Or: ast.And,
}


@dataclass(frozen=True)
class Probe:
    """A branch, or a mutant's place. Its name stays the same if other functions change."""

    name: str
    line: int
    mutation: str = ""

    @property
    def is_critical(self):
        return bool(CRITICAL.match(self.name))


def mutated(node):
    """The node with one small mistake, or None if there is none for its kind."""
    match node:
        case ast.Compare(ops=[op]) if type(op) in NEIGHBOURS:
            return ast.Compare(node.left, [NEIGHBOURS[type(op)]()], node.comparators)
        case ast.BinOp() | ast.BoolOp() | ast.AugAssign() if type(node.op) in NEIGHBOURS:
            other = copy.copy(node)
            other.op = NEIGHBOURS[type(node.op)]()
            return other
        case ast.Call(func=ast.Name(id="min" | "max" as name)):
            other = ast.Name("min" if name == "max" else "max", ast.Load())
            return ast.Call(other, node.args, node.keywords)
        case ast.Raise() | ast.Expr(value=ast.Call() | ast.Await()):
            return None if re.match(r"[\w.]*log\w*\.", ast.unparse(node)) else ast.Pass()
    return None


class Instrumenter(ast.NodeTransformer):
    """Adds the probes of one file to `probes`, and its possible mutants to `candidates`."""

    def __init__(self, path, probes, planted):
        self._scope, self._depth = [path], 0
        self._counts = Counter()
        self._probes, self._planted = probes, planted
        self.candidates = []

    def visit(self, node):
        is_function = isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
        if is_function or isinstance(node, ast.ClassDef):
            self._scope.append(node.name)
            self._depth += is_function
            node.body = [self.visit(statement) for statement in node.body]
            if is_function:
                node.body.insert(ast.get_docstring(node) is not None, self._branch(node))
            self._depth -= is_function
            self._scope.pop()
            return node
        if not self._depth:
            return self.generic_visit(node)
        mistake = mutated(node) if CRITICAL.match(self._scope[0]) else None
        if mistake is not None:
            self.candidates.append(name := self._name("mutant"))
            if name in self._planted:
                number = self._add(name, node, f"{ast.unparse(node)} -> {ast.unparse(mistake)}")
                mistake = copy.deepcopy(mistake)
                return _either(number, mistake, self.generic_visit(node))
        self.generic_visit(node)
        if isinstance(node, ast.If | ast.For | ast.AsyncFor | ast.While):
            node.orelse.insert(0, self._branch(node))
        if isinstance(
            node, ast.If | ast.For | ast.AsyncFor | ast.While | ast.ExceptHandler | ast.match_case
        ):
            node.body.insert(0, self._branch(node.body[0]))
        return node

    def _name(self, kind):
        scope = "::".join([*self._scope, kind])
        self._counts[scope] += 1
        return f"{scope} {self._counts[scope]}"

    def _add(self, name, node, mutation=""):
        self._probes.append(Probe(name, node.lineno, mutation))
        return len(self._probes) - 1

    def _branch(self, node):
        return _parsed(f"__reached__[{self._add(self._name('branch'), node)}] = 1", node)


def _parsed(source, place):
    statement = ast.parse(source).body[0]
    for node in ast.walk(statement):
        ast.copy_location(node, place)
    return statement


def _either(number, mistake, original):
    """Code that marks the probe, and runs the mistake if that is chosen."""
    is_chosen = f"__reached__.__setitem__({number}, 1) or __chosen__[0] == {number}"
    test = _parsed(is_chosen, original).value
    if isinstance(original, ast.stmt):
        return ast.copy_location(ast.If(test, [mistake], [original]), original)
    return ast.copy_location(ast.IfExp(test, mistake, original), original)


def sources():
    paths = {path for package in PACKAGES for path in (ROOT / package).rglob("*.py")}
    return sorted(paths - {ROOT / PICKLED})


def instrument(mutants, seed):
    """Replace the product's bytecode. The probes, in the order of their numbers."""
    candidates = [name for path in sources() for name in _transform(path, [], ())[1]]
    candidates.sort(key=lambda name: sha256(f"{seed} {name}".encode()).digest())
    planted, probes = set(candidates[:mutants]), []
    for path in sources():
        tree, _ = _transform(path, probes, planted)
        status, bytecode = path.stat(), Path(importlib.util.cache_from_source(path))
        header = struct.pack("<III", 0, int(status.st_mtime), status.st_size)
        code = marshal.dumps(compile(tree, path, "exec", dont_inherit=True))
        bytecode.parent.mkdir(exist_ok=True)
        bytecode.write_bytes(importlib.util.MAGIC_NUMBER + header + code)
    return probes


def restore():
    """Remove the instrumented bytecode."""
    for path in sources():
        Path(importlib.util.cache_from_source(path)).unlink(missing_ok=True)


def _transform(path, probes, planted):
    instrumenter = Instrumenter(str(path.relative_to(ROOT)), probes, planted)
    tree = instrumenter.visit(ast.parse(path.read_bytes()))
    leading = (ast.get_docstring(tree) is not None) + sum(
        isinstance(node, ast.ImportFrom) and node.module == "__future__" for node in tree.body
    )
    tree.body.insert(leading, ast.parse(PROLOGUE).body[0])
    return ast.fix_missing_locations(tree), instrumenter.candidates
