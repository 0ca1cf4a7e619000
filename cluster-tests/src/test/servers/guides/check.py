"""Runs the examples of the guides as a web server, and checks what the pages say of each task."""

import subprocess
import time
from pathlib import Path
from typing import Any
from unittest import TestCase

import django
import flask
import sqlalchemy
import sqlalchemy.orm
import unibus
from django.conf import settings
from django.db import connection, models, transaction
from shop import tasks

expect = TestCase()


def run(example: str, **variables: object) -> dict[str, Any]:
    scope = vars(tasks) | variables
    exec(Path("examples", f"{example}.py").read_text(), scope)
    return scope


def check_tasks() -> None:
    run("tasks")["test_welcome_mail"]()
    first, last = tasks.reindex.submit(product=1), tasks.reindex.submit(product=1)
    expect.assertEqual(first.info().replaced_by, last.id)
    with expect.assertRaisesRegex(unibus.CallError, "gone"):
        tasks.webhook.submit(url="410").result()
    with expect.assertRaises(unibus.CallError):
        tasks.webhook.options(attempts=1).submit(url="429").result()
    expect.assertEqual(tasks.import_file.submit(batches=[["a", "b"], ["c"]]).result(), 3)
    tasks.report.submit().result()
    last.result()


def check_flask() -> None:
    client = run("flask")["site"].test_client()
    first, repeated = client.put("/orders/17"), client.put("/orders/17")
    expect.assertEqual((first.status_code, first.json), (202, repeated.json))
    order = tasks.fulfil.job(first.json["job"])
    while not order.question():
        time.sleep(0.05)
    subprocess.run(["unibus", "job", "answer", "--profile", "default", "shop.jobs", order.id, "No"], check=True, capture_output=True)
    with expect.assertRaisesRegex(unibus.CallError, "refused"):
        order.result()
    expect.assertEqual(order.info().undo, "undone")
    refused = client.put(f"/orders/{'9' * 300}")  # its key is too long
    expect.assertEqual((refused.status_code, refused.json), (503, {"may_be_stored": False}))


def check_logins() -> None:
    site = flask.Flask(__name__)
    run("logins", site=site, flask=flask, logged_in_customer=lambda: int(flask.request.args["login"]))
    client = site.test_client()
    job = client.post("/exports?login=7").text
    tasks.export.job(job).result()
    expect.assertEqual(client.get(f"/exports/{job}?login=7").text, "done")
    for guess in job, job[:6], "0" * len(job), "-":
        expect.assertEqual(client.get(f"/exports/{guess}?login=8").status_code, 404)


def check_django() -> None:
    settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}})
    django.setup()

    class Customer(models.Model):
        address = models.TextField()

        class Meta:
            app_label = "shop"

    with connection.schema_editor() as editor:
        editor.create_model(Customer)
    run("django", transaction=transaction, Customer=Customer, address="django@example.com")


def check_sqlalchemy() -> None:
    class Customer(sqlalchemy.orm.declarative_base()):
        __tablename__ = "customers"
        id = sqlalchemy.Column(sqlalchemy.Integer, primary_key=True)
        address = sqlalchemy.Column(sqlalchemy.Text)

    engine = sqlalchemy.create_engine("sqlite://")
    Customer.metadata.create_all(engine)
    run("sqlalchemy", session=sqlalchemy.orm.Session(engine), Customer=Customer, address="sqlalchemy@example.com")


for check in check_tasks, check_flask, check_logins, check_django, check_sqlalchemy:
    check()
mails = [tasks.email.job(found.id).result() for found in tasks.app.queue().search_jobs(service="email", tenant=1)]
expect.assertCountEqual(mails, ["sent to django@example.com", "sent to sqlalchemy@example.com"])
