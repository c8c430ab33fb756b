"""Streams orders into Parquet on S3A. "sink" uses Spark's file sink; "append" appends each batch, so a repeated batch is there twice."""
import os
import sys

from pyspark.sql import DataFrame, SparkSession

FOLDER = "s3a://lake/orders"


def append(batch: DataFrame, _: int) -> None:
    batch.write.mode("append").parquet(FOLDER)


spark = (
    SparkSession.builder.master("local[1]")
    .config("spark.driver.extraClassPath", os.environ["JARS"])
    .config("spark.ui.enabled", "false")
    .config("spark.hadoop.fs.s3a.endpoint", os.environ["AWS_ENDPOINT_URL"])
    .config("spark.hadoop.fs.s3a.path.style.access", "true")
    .getOrCreate()
)
orders = (
    spark.readStream.format("kafka")
    .options(**{"kafka.bootstrap.servers": "localhost:9092", "subscribe": "orders", "startingOffsets": "earliest"})
    .load()
    .selectExpr("get_json_object(cast(value as string), '$.id') as id")
    .writeStream.option("checkpointLocation", "s3a://lake/job")
    .trigger(processingTime="5 seconds")
)
query = orders.start(FOLDER, "parquet") if sys.argv[1] == "sink" else orders.foreachBatch(append).start()
query.awaitTermination()
