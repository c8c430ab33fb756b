FROM python:3.13
WORKDIR /app
COPY requirements.txt orders.py ./
RUN pip install -r requirements.txt
CMD ["python", "orders.py"]
