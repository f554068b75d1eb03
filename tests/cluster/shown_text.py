"""Bytes, and how kvctl on a terminal and the console must both show them."""


def escapes(text):
    return "".join(f"\\x{byte:02x}" for byte in text.encode())


VISIBLE = ["café/日本語", "cafe\u0301", "שלום", "हिन्दी", "🙂 ok"]
# These are controls, bidirectional marks, blanks, joiners, fillers, a tag, a private and an unassigned code point.
HIDDEN = ("\x1b\n\x7f\x85\x9b\\\u061c\u200e\u202e\u2066\u00a0\u2028\u3000\u2800\u00ad\u200b\u200d\u2060\ufeff\ufe0f"
          "\u034f\u3164\U000e0041\ue000\uffff")
# These are a lone byte, an overlong form, a surrogate, a code point beyond Unicode, and a character that is cut off.
INVALID = [b"\xe9", b"\xc0\xaf", b"\xed\xa0\x80", b"\xf4\x90\x80\x80", b"\xe6\x97"]

SHOWN = {
    **{text.encode(): text for text in VISIBLE},
    **{f"é{hidden}é".encode(): f"é{escapes(hidden)}é" for hidden in HIDDEN},
    **{raw + "é".encode(): "".join(f"\\x{byte:02x}" for byte in raw) + "é" for raw in INVALID},
    "\u0301a".encode(): r"\xcc\x81a",
    "\n\u0301".encode(): r"\x0a\xcc\x81",
    rb"\xc3\xa9": r"\x5cxc3\x5cxa9",
}
