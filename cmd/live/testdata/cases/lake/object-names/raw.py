"""Lands each record as one object, with boto3. "offset" names it by its position; "random" by a UUID, so a repeat adds a second one."""
import sys
import uuid

import boto3
from common import batches, consumer

s3, c = boto3.client("s3"), consumer()
for batch in batches(c):
    for r in batch:
        name = f"{r.offset():020}" if sys.argv[1] == "offset" else uuid.uuid4()
        s3.put_object(Bucket="lake", Key=f"raw/{r.topic()}/{r.partition()}/{name}.json", Body=r.value())
    c.commit(asynchronous=False)
