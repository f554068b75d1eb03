"""The FastAPI application of web_test.py. It connects to $RINGKV_NODE, or else runs a peer."""
import contextlib
import os
import pathlib

from fastapi import FastAPI
from fastapi.responses import StreamingResponse

import ringkv.aio


@contextlib.asynccontextmanager
async def lifespan(app):
    node = os.environ.get("RINGKV_NODE")
    opening = ringkv.aio.connect(node) if node else ringkv.aio.open("data", bootstrap=True, replicas=1,
                                                                    client_address="127.0.0.1:0")
    async with await opening as app.state.db:
        app.state.node = node or app.state.db.client_address
        pathlib.Path(f"{os.getpid()}.ready").touch()
        yield


app = FastAPI()
app.router.lifespan_context = lifespan  # FastAPI takes it as an argument only from 0.93 on.


@app.get("/node")
async def node():
    return app.state.node


@app.post("/votes")
async def vote():
    return await app.state.db.increment("votes", timeout=60)


@app.get("/votes")
async def view():
    events = (b"data: %s\n\n" % b"".join(state.values) async for state in app.state.db.watch("votes", timeout=60))
    return StreamingResponse(events, media_type="text/event-stream")
