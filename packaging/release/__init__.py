"""Packs the files of tools/release."""
