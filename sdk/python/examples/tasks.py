import unibus

app = unibus.App("shop.jobs")


@app.task(retry_for="24h", tenant="customer", tenant_concurrency=2)
def email(customer: int, to: str) -> str:
    return f"sent to {to}"


if __name__ == "__main__":
    job = email.submit(customer=7, to="a@example.com")
    print(job.result(timeout=30))
