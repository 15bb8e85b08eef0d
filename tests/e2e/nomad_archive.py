"""The snapshot that HashiCorp's Nomad saved for the tests (tests/interop/save_archives.py), and variants of it."""

from __future__ import annotations

import hashlib
import io
import json
import os
import re
import tarfile
from typing import Callable

import support

DATA = os.path.join(support.ROOT, "tests", "core", "migration", "data")
ARCHIVE = os.path.join(DATA, "shop.snap")


def file_in_archive(name: str, path: str = ARCHIVE) -> bytes:
    with tarfile.open(path) as archive:
        file = archive.extractfile(name)
        assert file is not None
        return file.read()


def tokens() -> dict[str, str]:
    with open(os.path.join(DATA, "tokens.json"), encoding="utf-8") as file:
        return dict(json.load(file))


def secret_of(node_id: str) -> str:
    found = re.search(rb"\xa2ID.{1,3}%s.*?\xa8SecretID.{1,3}?([-0-9a-f]{36})" % node_id.encode(),
                      file_in_archive("state.bin"), re.DOTALL)
    assert found is not None
    return found[1].decode()


def paused() -> bytes:
    """The archive as it would be after `operator migrate prepare`."""
    def pause(state: bytes) -> bytes:
        for key in b"PauseEvalBroker", b"RejectJobRegistration":
            assert state.count(key + b"\xc2") == 1
            state = state.replace(key + b"\xc2", key + b"\xc3")
        return state
    return changed(ARCHIVE, pause)


def changed(path: str, change: Callable[[bytes], bytes]) -> bytes:
    """The archive with a changed state of the same size."""
    files = {"meta.json": file_in_archive("meta.json", path), "state.bin": change(file_in_archive("state.bin", path))}
    files["SHA256SUMS"] = "".join(f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in files.items()).encode()
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, data in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return packed.getvalue()
