"""A worker in a project of Django, which the package does not depend on."""

import tempfile
from pathlib import Path

from tests.harness import HOME, BusTest, asynchronous
from tests.task_harness import work

SETTINGS = """
INSTALLED_APPS = ["django.contrib.contenttypes"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "shop.db"}}
LOGGING = {"version": 1}
"""

TASKS = """
import os, unibus
from asgiref.sync import sync_to_async
from django.contrib.contenttypes.models import ContentType
from django.db import connection, connections

app = unibus.App(os.environ["QUEUE"])
used = []

def query():
    connection.cursor().execute("select 1")
    used.append(connections["default"])

@app.task
def plain():
    query()

@app.task
async def awaiting():
    await sync_to_async(query)()

@app.task(bind=True)
def undone(job):
    job.step("do", lambda: None, undo=query)
    raise unibus.PermanentError("no")

@app.task
def still_open():
    return [each.connection is not None for each in used]
"""


class DjangoWorkerTest(BusTest):
    @asynchronous
    async def test_worker_sets_django_up_and_leaves_no_connection_open(self) -> None:
        queue, _ = await self.shared_room(queue=True)
        project = Path(tempfile.mkdtemp(dir=HOME))
        (project / "settings.py").write_text(SETTINGS)
        (project / "tasks.py").write_text(TASKS)
        async with work("tasks", directory=project, QUEUE=queue.id) as worker:
            await worker.says("tasks needs Django: set DJANGO_SETTINGS_MODULE")
        async with work("tasks", directory=project, QUEUE=queue.id, DJANGO_SETTINGS_MODULE="settings") as worker:
            await worker.says("working on")
            for task in "plain", "awaiting":
                await (await queue.submit(task)).result()
            with self.fails("no"):
                await (await queue.submit("undone")).result()
            self.assertEqual((await (await queue.submit("still_open")).result()).json(), [False] * 3)
