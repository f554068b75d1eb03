"""The FastAPI application of web_test.py. With $SHARED, its workers share their store."""
import contextlib
import os
import pathlib

from fastapi import FastAPI
from fastapi.responses import StreamingResponse

import ringkv.aio


@contextlib.asynccontextmanager
async def lifespan(app):
    opening = ringkv.aio.open("data", bootstrap=True, replicas=1, client_address="127.0.0.1:0",
                              shared=bool(os.environ["SHARED"]))
    async with await opening as app.state.db:
        app.state.node = app.state.db.client_address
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
