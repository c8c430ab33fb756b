"""Keeps a sum for each partition in one object, with the offset in its metadata. Both change in one PUT.

That is not enough: boto3 repeats a PUT after 60 s, and the first try can still arrive later. So "right" gives the PUT a condition.
"""
import json
import sys
import boto3
from common import batches, consumer

s3, c = boto3.client("s3"), consumer()
for batch in batches(c):
    for r in batch:
        key = f"totals/{r.partition()}.json"
        try:
            old = s3.get_object(Bucket="lake", Key=key)
            cents, done = json.load(old["Body"])["cents"], int(old["Metadata"].get("offset", -1))
            condition = {"IfMatch": old["ETag"]}
        except s3.exceptions.NoSuchKey:
            cents, done, condition = 0, -1, {"IfNoneMatch": "*"}
        if sys.argv[1] == "wrong":
            condition = {}
        if r.offset() > done:
            s3.put_object(Bucket="lake", Key=key, Body=json.dumps({"cents": cents + 5}), Metadata={"offset": str(r.offset())}, **condition)
    c.commit(asynchronous=False)
