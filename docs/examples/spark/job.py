"""Streams orders from Kafka into Parquet files on S3."""
import os

from pyspark.sql import SparkSession

spark = (
    SparkSession.builder.master("local[1]")
    .config("spark.driver.extraClassPath", "jars/*")
    .config("spark.ui.enabled", "false")
    .config("spark.hadoop.fs.s3a.endpoint", os.environ["AWS_ENDPOINT_URL"])
    .config("spark.hadoop.fs.s3a.path.style.access", "true")
    .getOrCreate()
)
query = (
    spark.readStream.format("kafka")
    .option("kafka.bootstrap.servers", "localhost:9092")
    .option("subscribe", "orders")
    .option("startingOffsets", "earliest")
    .load()
    .selectExpr("get_json_object(cast(value as string), '$.id') as id")
    .writeStream.option("checkpointLocation", "s3a://lake/job")
    .trigger(processingTime="5 seconds")
    .foreachBatch(lambda batch, _: batch.write.mode("append").parquet("s3a://lake/orders"))
    .start()
)
query.awaitTermination()
