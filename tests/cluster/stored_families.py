"""Changes a stopped node's database behind its back, through RocksDB's C API."""
import contextlib
import ctypes
import ctypes.util
import pathlib
from collections.abc import Callable, Iterator


@contextlib.contextmanager
def edited_family(database: pathlib.Path, family_name: str) -> Iterator[Callable[..., None]]:
    """Yields a function that takes the name of a write, such as "delete" or "put", and its byte strings."""
    library = ctypes.CDLL(ctypes.util.find_library("rocksdb"))
    error = ctypes.c_char_p()
    size = ctypes.c_size_t()

    def call(name: str, *arguments: object) -> ctypes.c_void_p:
        function = getattr(library, f"rocksdb_{name}")
        function.restype = ctypes.c_void_p
        result = function(*arguments)
        assert error.value is None, error.value
        return ctypes.c_void_p(result)

    options, path = call("options_create"), bytes(database)
    names = ctypes.cast(call("list_column_families", options, path, ctypes.byref(size), ctypes.byref(error)),
                        ctypes.POINTER(ctypes.c_char_p))
    families = (ctypes.c_void_p * size.value)()
    db = call("open_column_families", options, path, len(families), names,
              (ctypes.c_void_p * len(families))(*[options] * len(families)), families, ctypes.byref(error))
    edited = ctypes.c_void_p(families[names[:len(families)].index(family_name.encode())])

    def write(name: str, *strings: bytes) -> None:
        sized = [part for string in strings for part in (string, ctypes.c_size_t(len(string)))]
        call(f"{name}_cf", db, call("writeoptions_create"), edited, *sized, ctypes.byref(error))

    yield write
    call("flush_cf", db, call("flushoptions_create"), edited, ctypes.byref(error))
    for family in families:
        call("column_family_handle_destroy", ctypes.c_void_p(family))
    call("close", db)
