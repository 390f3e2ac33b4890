# The checks of `make lint`, run from .venv: nothing is fetched. Once: .venv/bin/pre-commit install
repos:
  - repo: local
    hooks:
      - id: ruff
        name: ruff check
        entry: .venv/bin/ruff check --force-exclude
        language: system
        types_or: [python, pyi]
      - id: ruff-format
        name: ruff format
        entry: .venv/bin/ruff format --check --force-exclude
        language: system
        types_or: [python, pyi]
      - id: mypy
        name: mypy
        entry: .venv/bin/mypy --config-file pyproject.toml
        language: system
        types: [python]
        pass_filenames: false
      - id: layers
        name: import layers
        entry: .venv/bin/lint-imports
        language: system
        types: [python]
        pass_filenames: false
      - id: tidy
        name: tidy, public API, lock
        entry: .venv/bin/python -m pytest -q tests/test_tidy.py tests/project/test_public_api.py tests/project/test_lock.py
        language: system
        pass_filenames: false
